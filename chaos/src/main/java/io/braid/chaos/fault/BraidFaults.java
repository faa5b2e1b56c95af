package io.braid.chaos.fault;

import io.braid.chaos.clock.NodeClocks;
import io.braid.chaos.cluster.BraidMachines;
import io.braid.chaos.cluster.ClusterAdmin;
import io.braid.chaos.cluster.ShardMoves;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Faults that only a cluster of Braid can be given here: of the network, of disks, and moves of shards. Used by one thread. */
public final class BraidFaults {
    private static final Duration WHOLE = Duration.ofSeconds(90);

    private final BraidMachines cluster;
    private final ClusterAdmin admin;
    private final ShardMoves moves;
    private final Optional<NodeClocks> clocks;
    private final FaultLog log;

    /** @param clocks required if the schedule has clock jumps */
    public BraidFaults(
            BraidMachines cluster, ClusterAdmin admin, ShardMoves moves, Optional<NodeClocks> clocks, FaultLog log) {
        this.cluster = cluster;
        this.admin = admin;
        this.moves = moves;
        this.clocks = clocks;
        this.log = log;
    }

    /** Restores all links and synchronizes the clocks. */
    void mendAll() {
        cluster.links().mendAll();
        clocks.ifPresent(NodeClocks::synchronize);
    }

    /**
     * Begins a fault.
     *
     * @return the node to which it was done, for its mending; 0 for none
     */
    int begin(Step step) throws IOException, InterruptedException {
        switch (step.fault()) {
            case CUT, ISOLATE, ONE_WAY, DELAY, DROP -> breakNetwork(step);
            case MOVE -> log.note(step, moves.moveOne(step.chance()));
            case DISK -> {
                return fillDisk(step);
            }
            case WIPE -> wipe(step);
            case CLOCK -> shiftClock(step);
            default -> throw new IllegalArgumentException(step.toString());
        }
        return 0;
    }

    /** @param struck what {@link #begin} returned */
    void mend(Step step, int struck) throws IOException, InterruptedException {
        switch (step.fault()) {
            case CUT, ISOLATE, ONE_WAY, DELAY -> mendNetwork(step);
            case DISK -> {
                if (struck != 0) {
                    log.note("node " + struck + " has room again");
                    cluster.emptyDisk();
                }
            }
            default -> {}
        }
    }

    private void breakNetwork(Step step) {
        int a = step.node();
        int b = step.other();
        switch (step.fault()) {
            case CUT -> {
                log.note(step, "cut between nodes " + a + " and " + b);
                cluster.links().cut(a, b);
                cluster.links().cut(b, a);
            }
            case ISOLATE -> {
                log.note(step, "cut between node " + a + " and all others");
                others(a).forEach(node -> {
                    cluster.links().cut(a, node);
                    cluster.links().cut(node, a);
                });
            }
            case ONE_WAY -> {
                log.note(step, "cut from node " + a + " to " + b);
                cluster.links().cut(a, b);
            }
            case DELAY -> {
                int ms = 20 + step.chance() % 380;
                log.note(step, ms + " ms between nodes " + a + " and " + b);
                cluster.links().delay(a, b, ms);
                cluster.links().delay(b, a, ms);
            }
            default -> {
                log.note(step, "connections between nodes " + a + " and " + b + " closed");
                cluster.drop(a, b);
            }
        }
    }

    /** Half of the time the connections that were cut end; else what was held arrives late. */
    private void mendNetwork(Step step) {
        boolean drop = step.chance() % 2 == 0 && step.fault() != Fault.DELAY;
        List<Integer> others = step.fault() == Fault.ISOLATE ? others(step.node()) : List.of(step.other());
        log.note("mends " + step.fault().text() + " of node " + step.node() + (drop ? ", its connections end" : ""));
        for (int other : others) {
            if (drop) {
                cluster.drop(step.node(), other);
            }
            cluster.links().mend(step.node(), other);
            cluster.links().mend(other, step.node());
        }
    }

    /** Prefers small offsets: retention stands still on a node whose clock is far behind. */
    private void shiftClock(Step step) {
        double share = step.chance() / (double) Integer.MAX_VALUE;
        long offsetMs = NodeClocks.MAX_AHEAD_MS - (long) (share * share * NodeClocks.MAX_SKEW_MS);
        log.note(step, String.format("sets the clock offset of node %d to %+d ms", step.node(), offsetMs));
        clocks.orElseThrow().set(step.node(), offsetMs);
    }

    private int fillDisk(Step step) throws IOException, InterruptedException {
        if (!whole()) {
            log.note("no full disk: the cluster is not whole");
            return 0;
        }
        log.note(step, "disk of node " + cluster.size() + " " + cluster.fillDisk());
        return cluster.size();
    }

    private void wipe(Step step) throws IOException, InterruptedException {
        if (!whole()) {
            log.note("no wiped node: the cluster is not whole");
            return;
        }
        int node = step.node();
        log.note(step, "kill -9 of node " + node + ", and its data removed");
        cluster.kill(node);
        Thread.sleep(step.durationMs());
        log.note("starts node " + node + " without data");
        try {
            cluster.startEmpty(node);
        } catch (IOException e) {
            log.stuck("node " + node + " cannot come back without data: " + e.getMessage());
        }
        if (!whole()) {
            log.stuck("not whole after node " + node + " was wiped");
        }
    }

    /** Waits until all replicas are in sync: a second loss of data before that could be one too many. */
    private boolean whole() throws InterruptedException {
        Optional<String> missing = admin.awaitInSync(WHOLE);
        missing.ifPresent(what -> log.note("not whole: " + what));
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
