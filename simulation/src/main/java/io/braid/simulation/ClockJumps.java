package io.braid.simulation;

/**
 * Skews the brokers' wall clocks and steps them forward and backward. The checks of all other features must still hold.
 */
final class ClockJumps implements Workload {
    static final long MAX_ERROR_MS = 10_000;

    private final SimCluster cluster;

    ClockJumps(SimCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void start() {
        cluster.brokerIds().forEach(this::jump);
    }

    private void jump(int machine) {
        if (cluster.healed()) {
            cluster.clock(machine).wallError(MAX_ERROR_MS); // Jump forward, so that the run need not wait for timeouts.
            return;
        }
        long errorMs = cluster.chance.between(-MAX_ERROR_MS, MAX_ERROR_MS);
        cluster.trace.log("machine %d: the wall clock is off by %d ms", machine, errorMs);
        cluster.tally.count("clock jumps");
        cluster.clock(machine).wallError(errorMs);
        cluster.timeline.after(cluster.chance.between(300, 4_000) * 1000, () -> jump(machine));
    }
}
