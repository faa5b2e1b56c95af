package io.braid.chaos.fault;

import io.braid.chaos.clock.NodeClocks;
import io.braid.chaos.cluster.BraidMachines;
import io.braid.chaos.cluster.ClusterAdmin;
import io.braid.chaos.cluster.Links;
import io.braid.chaos.cluster.PartitionMoves;
import io.braid.chaos.cluster.SharedStore;
import io.braid.chaos.fault.Nemesis.Healing;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Injects the faults that require a Braid cluster: network, disk, clock and store faults, and moves. Used by one thread.
 *
 * @param clocks required if the schedule has clock jumps
 */
public record BraidFaults(
        BraidMachines cluster,
        ClusterAdmin admin,
        PartitionMoves partitions,
        Optional<NodeClocks> clocks,
        FaultLog log) {
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(90);

    /** Restores all links and synchronizes the clocks. */
    void healAll() {
        cluster.links().healAll();
        clocks.ifPresent(NodeClocks::synchronize);
    }

    /** Starts a fault. */
    Healing begin(Step step) throws IOException, InterruptedException {
        switch (step.fault()) {
            case MOVE -> log.note(step, cluster.moveShard(step.chance(), partitions.replicas));
            case REASSIGN -> log.note(step, partitions.moveOne(step.chance()));
            case WIPE -> wipe(step);
            case CLOCK -> shiftClock(step);
            case DROP -> {
                log.note(step, "closing the connections between nodes " + step.node() + " and " + step.other());
                cluster.drop(step.node(), step.other());
            }
            default -> {
                return beginLasting(step);
            }
        }
        return Healing.NONE;
    }

    private Healing beginLasting(Step step) throws IOException, InterruptedException {
        int a = step.node();
        int b = step.other();
        Links links = cluster.links();
        return switch (step.fault()) {
            case CUT -> breakLinks(step, "cutting the link between nodes " + a + " and " + b, links::cut);
            case ISOLATE -> breakLinks(step, "isolating node " + a, links::cut);
            case ONE_WAY -> breakLinks(step, "cutting the link from node " + a + " to " + b, links::cut);
            case DELAY -> {
                int ms = 20 + step.chance() % 380;
                String description = "adding " + ms + " ms of latency between nodes " + a + " and " + b;
                yield breakLinks(step, description, (from, to) -> links.delay(from, to, ms));
            }
            case DISK -> fillDisk(step);
            case STORE -> disconnectStore(step);
            default -> throw new IllegalArgumentException(step.toString());
        };
    }

    /** Half of the time, the healing closes the connections so that the held-back bytes never arrive. */
    private Healing breakLinks(Step step, String description, BiConsumer<Integer, Integer> direction) {
        int node = step.node();
        List<Integer> others = cluster.setup().ids().stream()
                .filter(other -> step.fault() == Fault.ISOLATE ? other != node : other == step.other())
                .toList();
        log.note(step, description);
        for (int other : others) {
            direction.accept(node, other);
            if (step.fault() != Fault.ONE_WAY) {
                direction.accept(other, node);
            }
        }
        boolean drop = step.chance() % 2 == 0 && step.fault() != Fault.DELAY;
        return () -> {
            log.note("healing " + step.fault().text() + " of node " + node
                    + (drop ? " and closing its connections" : ""));
            for (int other : others) {
                if (drop) {
                    cluster.drop(node, other);
                }
                cluster.links().heal(node, other);
                cluster.links().heal(other, node);
            }
        };
    }

    private Healing disconnectStore(Step step) throws IOException {
        SharedStore store = new SharedStore(cluster.setup().directory());
        log.note(step, "disconnecting the object store");
        store.disconnect();
        return () -> {
            log.note("reconnecting the object store");
            store.reconnect();
        };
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

    private Healing fillDisk(Step step) throws IOException, InterruptedException {
        if (!awaitInSync()) {
            log.note("skipping disk: some replicas are out of sync");
            return Healing.NONE;
        }
        log.note(step, "disk of node " + cluster.size() + " " + cluster.fillDisk());
        return () -> {
            log.note("freeing the disk of node " + cluster.size());
            cluster.emptyDisk();
        };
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
    private boolean awaitInSync() {
        Optional<String> missing = admin.awaitInSync(RECOVERY_TIMEOUT);
        missing.ifPresent(description -> log.note("not recovered: " + description));
        return missing.isEmpty();
    }
}
