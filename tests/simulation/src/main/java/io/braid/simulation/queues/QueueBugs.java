package io.braid.simulation.queues;

import io.braid.broker.config.value.QueueOrdering;
import io.braid.broker.queue.store.QueueRecord;
import io.braid.broker.share.Acknowledgement;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Bug;
import io.braid.simulation.cluster.Cluster;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** The planted bugs of queues. */
public final class QueueBugs {
    private static final String QUEUE = "io.braid.broker.queue.";
    private static final String SETTINGS = "io.braid.broker.config.key.QueueSettings.";

    private QueueBugs() {}

    public static List<Bug> all() {
        return List.of(
                new Bug(
                        "release-discards-record",
                        "a queue discards a released record",
                        "queues",
                        cluster -> discardReleases()),
                new Bug(
                        "acknowledgment-forgotten",
                        "a new leader loses the last write of its queues",
                        "queues",
                        cluster -> forgetLastWrites()),
                new Bug(
                        "queue-ignores-keys",
                        "an ordered queue delivers the records of a key concurrently",
                        "queues",
                        cluster -> Probes.skip(SETTINGS + "ordering", QueueOrdering.NONE)),
                new Bug(
                        "queue-ignores-delays",
                        "a queue delivers delayed records immediately",
                        "queues",
                        cluster -> Probes.skip(SETTINGS + "delays", false)),
                new Bug(
                        "queue-ignores-isolation",
                        "a read_committed queue delivers open and aborted transactions",
                        "queues,transactions",
                        cluster -> Probes.skip(SETTINGS + "readCommitted", false)),
                new Bug(
                        "dead-letters-with-new-producer",
                        "a queue resends dead letters with a new producer id",
                        "queues",
                        QueueBugs::changeProducers),
                new Bug(
                        "move-without-queues",
                        "a partition moves without the state of its queues",
                        "queues,moves",
                        cluster -> Probes.skip(QUEUE + "store.CarriedQueues.encode", new byte[0])));
    }

    private static void discardReleases() {
        Probes.around(QUEUE + "core.Locks.apply", call -> {
            Collections.replaceAll(
                    Arrays.asList(call.arguments()), Acknowledgement.Type.RELEASE, Acknowledgement.Type.GAP);
            return call.proceed();
        });
    }

    /** Replays each record of a queue only when its next one arrives. */
    private static void forgetLastWrites() {
        Map<List<Object>, QueueRecord> withheld = new HashMap<>();
        Probes.around(QUEUE + "core.QueueCore.apply", call -> {
            QueueRecord record = call.argument(QueueRecord.class);
            if (!record.rows().isEmpty()) {
                call.arguments()[0] = withheld.put(List.of(call.self(), record.id()), record);
            }
            return call.arguments()[0] == null ? null : call.proceed();
        });
    }

    private static void changeProducers(Cluster cluster) {
        Probes.around(DeadLetterOracle.APPEND, call -> {
            List<SimpleRecord> letters = new ArrayList<>();
            MemoryRecords.readableRecords(call.argument(ByteBuffer.class))
                    .records()
                    .forEach(letter -> letters.add(new SimpleRecord(letter)));
            return call.proceedWith(
                    2,
                    MemoryRecords.withIdempotentRecords(
                                    Compression.gzip().build(),
                                    cluster.world.timeline.nowUs(),
                                    (short) 0,
                                    0,
                                    letters.toArray(SimpleRecord[]::new))
                            .buffer());
        });
    }
}
