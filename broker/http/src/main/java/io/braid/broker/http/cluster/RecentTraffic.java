package io.braid.broker.http.cluster;

import java.util.Map;

/** The traffic of this node during the last hour, which the console plots. Implementations are thread-safe. */
public interface RecentTraffic {
    /** The interval between two samples. */
    long STEP_MS = 10_000;

    /**
     * Consecutive samples, oldest first.
     *
     * @param fromMs the start of the first interval
     * @param series the values by series name: rates per second, or latencies in milliseconds
     */
    record Samples(long fromMs, Map<String, double[]> series) {}

    /** Returns the most recent samples, at most {@code count} of them. */
    Samples last(long count);
}
