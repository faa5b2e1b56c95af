package io.braid.perf.scaling;

import java.util.Arrays;

/**
 * Tracks the longest gap between acknowledgments for each partition. Only gaps that end after {@link #countFrom}, or
 * are still open, are considered. Times are {@link System#nanoTime} values. Thread-safe.
 */
final class AckGaps {
    private static final long NEVER = Long.MIN_VALUE;

    private final long[] last;
    private final long[] longest;
    private long countFromNs = Long.MAX_VALUE;
    private long acknowledged;

    AckGaps(int partitions) {
        last = new long[partitions];
        longest = new long[partitions];
        Arrays.fill(last, NEVER);
    }

    /** Counts the gaps that end after this time, even if they started earlier. */
    synchronized void countFrom(long ns) {
        countFromNs = ns;
    }

    synchronized void onAck(int partition, long ns) {
        acknowledged++;
        close(partition, ns);
        last[partition] = ns;
    }

    synchronized long acknowledged() {
        return acknowledged;
    }

    /** Returns the longest gap of each partition in milliseconds. Open gaps are closed at {@code endNs}. */
    synchronized double[] longestMs(long endNs) {
        double[] ms = new double[last.length];
        for (int partition = 0; partition < last.length; partition++) {
            close(partition, endNs);
            ms[partition] = longest[partition] / 1e6;
        }
        return ms;
    }

    private void close(int partition, long ns) {
        if (last[partition] != NEVER && ns - countFromNs >= 0 && countFromNs != Long.MAX_VALUE) {
            longest[partition] = Math.max(longest[partition], ns - last[partition]);
        }
    }
}
