package io.braid.perf.measure;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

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
    public static double await(List<Long> nodes, Duration limit) throws InterruptedException {
        long deadlineNs = System.nanoTime() + limit.toNanos();
        while (true) {
            double machine = ProcessStats.machineCpuSeconds();
            double own = ProcessStats.cpuSeconds(nodes);
            long startedNs = System.nanoTime();
            TimeUnit.MILLISECONDS.sleep(SAMPLE_MS);
            double seconds = (System.nanoTime() - startedNs) / 1e9;
            double others = ProcessStats.machineCpuSeconds() - machine;
            others -= ProcessStats.cpuSeconds(nodes) - own;
            double percent = Math.max(0, 100 * others / seconds);
            if (percent < BUSY_PERCENT || System.nanoTime() - deadlineNs >= 0) {
                return percent;
            }
        }
    }
}
