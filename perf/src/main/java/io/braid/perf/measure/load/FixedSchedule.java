package io.braid.perf.measure.load;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The send schedule of an open-loop workload: records are due at a fixed rate, however long earlier records take.
 * Measuring latency from the scheduled time rather than the send avoids coordinated omission (Gil Tene). Immutable.
 *
 * @param startNs the {@link System#nanoTime} at which the first record is due
 * @param recordsPerSecond the rate, at least 1
 */
public record FixedSchedule(long startNs, long recordsPerSecond) {
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    public FixedSchedule {
        if (recordsPerSecond < 1) {
            throw new IllegalArgumentException("the rate must be at least 1, but is " + recordsPerSecond);
        }
    }

    /** Returns the scheduled time of a record. Numbers start at 0. */
    public long dueNs(long number) {
        long seconds = number / recordsPerSecond;
        return startNs + seconds * SECOND_NS + number % recordsPerSecond * SECOND_NS / recordsPerSecond;
    }

    /** Waits until a record is due and returns its scheduled time. Overshoots by about 50 us on Linux. */
    public long await(long number) {
        long dueNs = dueNs(number);
        for (long left = dueNs - System.nanoTime(); left > 0; left = dueNs - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
        return dueNs;
    }
}
