package io.braid.simulation.replication;

import io.braid.image.ClusterImage;
import io.braid.image.placement.ShardImage;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Machine;
import java.util.Optional;
import java.util.function.Supplier;

/** Bounds the time for which a dead broker remains the leader of a shard, while all other machines are healthy. */
final class FailoverOracle extends Actor {
    /** The session timeout, a Raft election, and a margin. */
    private static final long LIMIT_MS = 7_000;

    /** A controller that has just started fences nobody. */
    private static final long STARTUP_MS = 10_000;

    private static final long POLL_MS = 250;

    private final Supplier<ClusterImage> newest;

    FailoverOracle(Cluster cluster, Supplier<ClusterImage> newest) {
        super(cluster);
        this.newest = newest;
    }

    void watch() throws InterruptedException {
        long sinceMs = 0;
        long faults = 0;
        boolean failing = false;
        while (world.isWriting()) {
            Optional<ShardImage> orphan = newest.get().shards().stream()
                    .filter(shard ->
                            shard.leader() != ShardImage.NO_LEADER && isOnlyFailure(cluster.machine(shard.leader())))
                    .findFirst();
            if (failing && orphan.isEmpty()) {
                world.tally.count("failovers bounded");
            }
            failing = orphan.isPresent();
            if (!failing || faults != world.faults()) {
                sinceMs = world.nowMs();
                faults = world.faults();
            }
            long youngestMs = cluster.machines.stream()
                    .mapToLong(Machine::startedMs)
                    .max()
                    .orElseThrow();
            long waitedMs = world.nowMs() - Math.max(sinceMs, youngestMs + STARTUP_MS);
            world.check(
                    waitedMs <= LIMIT_MS,
                    "a failover is bounded",
                    () -> "a dead broker leads " + orphan.orElseThrow() + " after " + waitedMs + " ms");
            Thread.sleep(POLL_MS);
        }
    }

    private boolean isOnlyFailure(Machine leader) {
        return !leader.isAlive()
                && cluster.machines.stream()
                        .allMatch(other -> other == leader || (other.isServing() && !cluster.struck.contains(other)));
    }
}
