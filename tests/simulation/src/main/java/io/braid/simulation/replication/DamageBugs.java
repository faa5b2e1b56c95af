package io.braid.simulation.replication;

import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Bug;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The planted bugs that lose a good copy, serve corrupt bytes or leave corruption unrepaired. */
public final class DamageBugs {
    private static final String LOG = "io.braid.log.";
    private static final String SHARD = "io.braid.broker.shard.";
    private static final String REPLICATION = "io.braid.broker.replication.";

    public static final List<Bug> ALL = List.of(
            rare(new Bug(
                    "tail-not-copied",
                    "a shard waits for an operator if its newest log has a gap, because no replica completes another",
                    "none",
                    cluster -> {
                        Probes.skip(REPLICATION + "TailCopies.start", null);
                        skipEntryCopies();
                    })),
            skipping(
                    "one-replica-suffices",
                    "min.insync.replicas defaults to 1 with three replicas",
                    LOG + "config.Durability.defaultInSync",
                    1),
            skipping(
                    "acknowledged-before-fsync",
                    "acks=all does not wait for an fsync",
                    SHARD + "replica.RequiredFlush.requireAll",
                    null),
            rare(new Bug("corrupt-batch-served", "a broker trusts the batches in its page cache", "none", cluster -> {
                Probes.skip(LOG + "read.BatchRun.checkBatch", null);
                Probes.skip(LOG + "read.BatchRun.checkOnDisk", null);
            })),
            skipping("no-repair", "a corrupt replica is never repaired", REPLICATION + "ReplicaRepair.poll", null),
            skipping(
                    "no-patches",
                    "a corrupt replica is replaced only as a whole, which needs a replica without any corruption",
                    REPLICATION + "ReplicaRepair.patch",
                    CompletableFuture.completedFuture(false)),
            rare(new Bug(
                    "no-replacement", "a replica stays corrupt if no single batch can repair it", "none", cluster -> {
                        Probes.skip(REPLICATION + "ReplicaRepair.replace", null);
                        skipEntryCopies();
                    })),
            skipping("no-scrub", "only reads find corruption", LOG + "LogScrub.step", false),
            skipping(
                    "corrupt-copy-installed",
                    "a corrupt log is copied to another replica",
                    LOG + "copy.LogSnapshot.verify",
                    null));

    private DamageBugs() {}

    /** Removes the repairs of entries and segments, which would otherwise stand in for the missing one. */
    private static void skipEntryCopies() {
        Probes.skip(REPLICATION + "HoleRepairs.fillAll", CompletableFuture.completedFuture(false));
        Probes.skip(REPLICATION + "SegmentRebuilds.attempt", CompletableFuture.completedFuture(false));
    }

    /** Adds more data faults, because the usual rate does not expose the bug in a few dozen seeds. */
    private static Bug rare(Bug bug) {
        return new Bug(
                bug.name(),
                bug.description(),
                bug.features(),
                bug.plant().andThen(cluster -> cluster.dataFaultFactor = 4));
    }

    private static Bug skipping(String name, String description, String target, Object result) {
        return new Bug(name, description, "none", cluster -> Probes.skip(target, result));
    }
}
