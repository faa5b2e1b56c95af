package io.braid.perf.compare;

import io.braid.perf.measure.ProcessStats;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Waits until the machine is idle. Stateless; blocks. */
final class IdleMachine {
    private static final long SAMPLE_MS = 1_500;
    private static final double QUIET_PERCENT = 15;

    private IdleMachine() {}

    /**
     * Waits until other processes use less than 15% of a core, or the timeout expires.
     *
     * @param nodes the processes whose CPU usage is ignored
     * @return the last measured usage, in percent of a core
     */
    static double await(List<Long> nodes, Duration limit) throws InterruptedException {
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
            if (percent < QUIET_PERCENT || System.nanoTime() - deadlineNs >= 0) {
                return percent;
            }
        }
    }
}
