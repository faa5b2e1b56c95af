package io.braid.perf.measure;

import java.time.Duration;
import java.util.List;

/** Waits until the machine is idle. Stateless; blocks. */
public final class IdleMachine {
    private static final long SAMPLE_MS = 1_500;

    /** The CPU usage of other processes, in percent of a core, at which the machine is busy. */
    public static final double BUSY_PERCENT = 15;

    private IdleMachine() {}

    /**
     * Waits until other processes use less than 15% of a core, or the timeout expires.
     *
     * @param nodes the processes whose CPU usage is ignored
     * @return the last measured usage, in percent of a core
     */
    public static double await(List<Long> nodes, Duration limit) {
        return Wait.forResult(limit, 0, () -> otherCpuPercent(nodes), percent -> percent < BUSY_PERCENT);
    }

    private static double otherCpuPercent(List<Long> nodes) throws InterruptedException {
        double before = ProcessStats.machineCpuSeconds() - ProcessStats.cpuSeconds(nodes);
        Thread.sleep(SAMPLE_MS);
        double after = ProcessStats.machineCpuSeconds() - ProcessStats.cpuSeconds(nodes);
        return Math.max(0, 100 * (after - before) / (SAMPLE_MS / 1e3));
    }
}
