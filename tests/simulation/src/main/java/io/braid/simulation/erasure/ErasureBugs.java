package io.braid.simulation.erasure;

import io.braid.broker.archive.point.PointIndex;
import io.braid.broker.shard.read.PartitionSnapshot;
import io.braid.image.BrokerImage;
import io.braid.log.segment.Segment;
import io.braid.log.table.PartitionKey;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Bug;
import io.braid.simulation.cluster.Cluster;
import java.util.List;
import java.util.Optional;
import java.util.function.ObjIntConsumer;
import org.apache.kafka.common.Uuid;

/** The planted bugs of erasure. */
public final class ErasureBugs {
    private static final String RULES = "io.braid.broker.archive.erasure.ReceiptRules.";

    public static final List<Bug> ALL = List.of(
            new Bug(
                    "receipt-ignores-offline-broker",
                    "an erasure completes while an offline broker has its records",
                    "erasure",
                    cluster -> Probes.around(
                            RULES + "obstacle",
                            call -> call.argument(BrokerImage.class).fenced() ? Optional.empty() : call.proceed())),
            new Bug(
                    "erasure-matches-all-keys",
                    "an erasure also removes the records of other keys",
                    "erasure",
                    cluster -> Probes.skip("io.braid.image.ErasedKeys.hash", Uuid.ONE_UUID)),
            new Bug(
                    "fetch-returns-erased-records",
                    "consumers receive erased records until their segment is rewritten",
                    "erasure",
                    cluster -> Probes.skip("io.braid.broker.shard.erasure.ErasureIndex.affects", false)),
            new Bug(
                    "receipt-ignores-brokers",
                    "an erasure completes before the brokers have rewritten their segments",
                    "erasure",
                    cluster -> Probes.skip(RULES + "obstacle", Optional.empty())),
            new Bug(
                    "receipt-ignores-standby",
                    "an erasure completes before its standby",
                    "erasure",
                    cluster -> Probes.skip("io.braid.image.Standby.copies", false)),
            new Bug(
                    "receipt-ignores-holds",
                    "an erasure completes while a hold keeps its objects",
                    "erasure,archive",
                    ErasureBugs::ignoreHolds),
            new Bug(
                    "erasure-misses-late-letters",
                    "a leader accepts a dead letter that was built before an erasure",
                    "erasure",
                    cluster -> Probes.skip("io.braid.image.Erasures.lastVersion", 0L)),
            new Bug(
                    "erasure-misses-moved-partitions",
                    "an erasure spares the copies that moves have created",
                    "erasure,moves",
                    cluster -> Probes.around(
                            "io.braid.broker.shard.erasure.ErasureIndex.partitionOf",
                            call -> call.argument(Integer.class) >= PartitionKey.FIRST_MOVED
                                    ? Optional.empty()
                                    : call.proceed())),
            new Bug(
                    "erasure-misses-compacted-segments",
                    "an erasure does not search compacted segments",
                    "erasure",
                    cluster -> Probes.around(
                            "io.braid.log.erase.SegmentSearch.holdsErased",
                            call -> !call.argument(Segment.class).isCompacted() && (Boolean) call.proceed())),
            new Bug(
                    "erasure-misses-key-index",
                    "an erasure leaves the copies in a key index",
                    "erasure",
                    cluster -> Probes.skip("io.braid.log.keys.KeyIndex.purge", true)),
            new Bug(
                    "erasure-misses-open-transactions",
                    "an erasure ends at the last stable offset",
                    "erasure",
                    cluster -> Probes.around(
                            "io.braid.broker.view.LeaderSnapshots$Batch.forEachSettled",
                            ErasureBugs::reportStableOffsets)));

    private ErasureBugs() {}

    private static void ignoreHolds(Cluster cluster) {
        for (String method : List.of("archiveObstacle", "pointObstacle")) {
            Probes.around(RULES + method, call -> {
                Object store = call.field("store", Optional.class).orElseThrow();
                return Probes.read(store, "index", PointIndex.class).holds().isEmpty()
                        ? call.proceed()
                        : Optional.empty();
            });
        }
    }

    @SuppressWarnings("unchecked") // the type of the probed method's parameter
    private static Object reportStableOffsets(Probes.Call call) throws Throwable {
        ObjIntConsumer<PartitionSnapshot> receiver = call.argument(ObjIntConsumer.class);
        return call.proceedWith(1, (ObjIntConsumer<PartitionSnapshot>) (real, index) -> receiver.accept(
                new PartitionSnapshot(
                        real.error(),
                        real.leaderEpoch(),
                        real.logStartOffset(),
                        real.lastStableOffset(),
                        real.lastStableOffset(),
                        real.aborted(),
                        real.settled(),
                        real.leads(),
                        real.view()),
                index));
    }
}
