package io.braid.simulation.mirror;

import io.braid.broker.group.record.CommittedOffset;
import io.braid.log.table.LogTables;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Bug;
import java.nio.ByteBuffer;
import java.util.List;

/** The planted bugs of mirroring. */
public final class MirrorBugs {
    private MirrorBugs() {}

    public static List<Bug> all() {
        return List.of(
                bug(
                        "copied-producers-remembered",
                        "the producers of copied batches enter the producer table, where local ids collide",
                        "io.braid.log.table.LogTables.onCopiedBatch",
                        call -> {
                            ((LogTables) call.self())
                                    .producers.onBatch(
                                            call.argument(Integer.class),
                                            call.argument(ByteBuffer.class),
                                            (int) call.arguments()[2],
                                            System.currentTimeMillis());
                            return call.proceed();
                        }),
                bug(
                        "foreign-leader-epoch",
                        "a copied group offset keeps the source's leader epoch",
                        "io.braid.broker.group.record.CommittedOffset.leaderEpoch",
                        call -> ((CommittedOffset) call.self()).expireMs() == CommittedOffset.COPIED
                                ? Partitions.SOURCE_EPOCH
                                : call.proceed()));
    }

    private static Bug bug(String name, String description, String method, Probes.Probe probe) {
        return new Bug(name, description, "mirroring", cluster -> Probes.around(method, probe));
    }
}
