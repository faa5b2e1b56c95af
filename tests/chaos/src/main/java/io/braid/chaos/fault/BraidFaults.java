package io.braid.chaos.fault;

import io.braid.chaos.clock.NodeClocks;
import io.braid.chaos.cluster.BraidMachines;
import io.braid.chaos.cluster.ClusterAdmin;
import io.braid.chaos.cluster.PartitionMoves;
import io.braid.chaos.cluster.ShardMoves;
import io.braid.chaos.cluster.SharedStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Injects the faults that require a Braid cluster: network, disk, clock and store faults, and moves. Used by one
 * thread.
 */
public final class BraidFaults {
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(90);

    private final BraidMachines cluster;
    private final ClusterAdmin admin;
    private final ShardMoves moves;
    private final PartitionMoves partitions;
    private final Optional<NodeClocks> clocks;
    private final SharedStore store;
    private final FaultLog log;

    /** Creates the injector. {@code clocks} is required if the schedule has clock jumps. */
    public BraidFaults(
            BraidMachines cluster,
            ClusterAdmin admin,
            ShardMoves moves,
            PartitionMoves partitions,
            Optional<NodeClocks> clocks,
            SharedStore store,
            FaultLog log) {
        this.cluster = cluster;
        this.admin = admin;
        this.moves = moves;
        this.partitions = partitions;
        this.clocks = clocks;
        this.store = store;
        this.log = log;
    }

    /** Restores all links and synchronizes the clocks. */
    void healAll() {
        cluster.links().healAll();
        clocks.ifPresent(NodeClocks::synchronize);
    }

    /**
     * Starts a fault.
     *
     * @return the affected node, which healing needs, or 0
     */
    int begin(Step step) throws IOException, InterruptedException {
        switch (step.fault()) {
            case CUT, ISOLATE, ONE_WAY, DELAY, DROP -> breakNetwork(step);
            case MOVE -> log.note(step, moves.moveOne(step.chance()));
            case REASSIGN -> log.note(step, partitions.moveOne(step.chance()));
            case DISK -> {
                return fillDisk(step);
            }
            case WIPE -> wipe(step);
            case CLOCK -> shiftClock(step);
            case STORE -> {
                log.note(step, "disconnecting the object store");
                store.disconnect();
            }
            default -> throw new IllegalArgumentException(step.toString());
        }
        return 0;
    }

    /** @param affectedNode the result of {@link #begin} */
    void heal(Step step, int affectedNode) throws IOException, InterruptedException {
        switch (step.fault()) {
            case CUT, ISOLATE, ONE_WAY, DELAY -> healNetwork(step);
            case DISK -> {
                if (affectedNode != 0) {
                    log.note("freeing the disk of node " + affectedNode);
                    cluster.emptyDisk();
                }
            }
            case STORE -> {
                log.note("reconnecting the object store");
                store.reconnect();
            }
            default -> {}
        }
    }

    private void breakNetwork(Step step) {
        int a = step.node();
        int b = step.other();
        switch (step.fault()) {
            case CUT -> {
                log.note(step, "cutting the link between nodes " + a + " and " + b);
                cluster.links().cut(a, b);
                cluster.links().cut(b, a);
            }
            case ISOLATE -> {
                log.note(step, "isolating node " + a);
                others(a).forEach(node -> {
                    cluster.links().cut(a, node);
                    cluster.links().cut(node, a);
                });
            }
            case ONE_WAY -> {
                log.note(step, "cutting the link from node " + a + " to " + b);
                cluster.links().cut(a, b);
            }
            case DELAY -> {
                int ms = 20 + step.chance() % 380;
                log.note(step, "adding " + ms + " ms of latency between nodes " + a + " and " + b);
                cluster.links().delay(a, b, ms);
                cluster.links().delay(b, a, ms);
            }
            default -> {
                log.note(step, "closing the connections between nodes " + a + " and " + b);
                cluster.drop(a, b);
            }
        }
    }

    /** Heals the links. Half of the time, closes their connections so that the held-back bytes never arrive. */
    private void healNetwork(Step step) {
        boolean drop = step.chance() % 2 == 0 && step.fault() != Fault.DELAY;
        List<Integer> others = step.fault() == Fault.ISOLATE ? others(step.node()) : List.of(step.other());
        log.note("healing " + step.fault().text() + " of node " + step.node()
                + (drop ? " and closing its connections" : ""));
        for (int other : others) {
            if (drop) {
                cluster.drop(step.node(), other);
            }
            cluster.links().heal(step.node(), other);
            cluster.links().heal(other, step.node());
        }
    }

    /** Shifts a node's clock. Prefers small offsets, because retention stalls if the clock is far behind. */
    private void shiftClock(Step step) {
        double share = step.chance() / (double) Integer.MAX_VALUE;
        long offsetMs = NodeClocks.MAX_AHEAD_MS - (long) (share * share * NodeClocks.MAX_SKEW_MS);
        log.note(
                step,
                String.format(Locale.ROOT, "setting the clock offset of node %d to %+d ms", step.node(), offsetMs));
        clocks.orElseThrow().set(step.node(), offsetMs);
    }

    private int fillDisk(Step step) throws IOException, InterruptedException {
        if (!awaitInSync()) {
            log.note("skipping disk: some replicas are out of sync");
            return 0;
        }
        log.note(step, "disk of node " + cluster.size() + " " + cluster.fillDisk());
        return cluster.size();
    }

    private void wipe(Step step) throws IOException, InterruptedException {
        if (!awaitInSync()) {
            log.note("skipping wipe: some replicas are out of sync");
            return;
        }
        int node = step.node();
        log.note(step, "kill -9 of node " + node + ", deleting its data");
        cluster.kill(node);
        Thread.sleep(step.durationMs());
        log.note("starting node " + node + " without data");
        try {
            cluster.startEmpty(node);
        } catch (IOException e) {
            log.stuck("node " + node + " failed to restart after its data was deleted: " + e.getMessage());
        }
        if (!awaitInSync()) {
            log.stuck("the cluster did not recover after node " + node + " was wiped");
        }
    }

    /**
     * Waits until all replicas are in sync. Before that, losing another disk could destroy the last copy of a record.
     */
    private boolean awaitInSync() throws InterruptedException {
        Optional<String> missing = admin.awaitInSync(RECOVERY_TIMEOUT);
        missing.ifPresent(description -> log.note("not recovered: " + description));
        return missing.isEmpty();
    }

    private List<Integer> others(int node) {
        List<Integer> others = new ArrayList<>();
        for (int each = 1; each <= cluster.size(); each++) {
            if (each != node) {
                others.add(each);
            }
        }
        return others;
    }
}
