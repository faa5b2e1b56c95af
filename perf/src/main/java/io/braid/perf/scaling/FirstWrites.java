package io.braid.perf.scaling;

import java.util.Arrays;

/** Tracks each partition's first acknowledgment after {@link #begin}, as a nanoTime value. Thread-safe. */
final class FirstWrites {
    private final long[] first;
    private final boolean[] written;
    private boolean counts;

    FirstWrites(int partitions) {
        first = new long[partitions];
        written = new boolean[partitions];
    }

    /** Starts counting acknowledgments. */
    synchronized void begin() {
        counts = true;
    }

    synchronized void onAck(int partition, long ns) {
        if (counts && !written[partition]) {
            written[partition] = true;
            first[partition] = ns;
        }
    }

    /**
     * Returns the milliseconds from {@code sinceNs} until every partition had a write. The result is negative if that
     * happened earlier, and NaN if a partition had none.
     */
    synchronized double allAfterMs(long sinceNs) {
        for (boolean one : written) {
            if (!one) {
                return Double.NaN;
            }
        }
        return Arrays.stream(first).map(ns -> ns - sinceNs).max().orElse(0) / 1e6;
    }
}
