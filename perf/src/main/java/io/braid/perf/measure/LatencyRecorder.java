package io.braid.perf.measure;

import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * A latency histogram (HdrHistogram) from 1 us to one hour, with three significant digits. Any thread may record
 * without blocking; one thread reads.
 */
public final class LatencyRecorder {
    private static final int DIGITS = 3;
    private static final long MIN_NS = 1_000;
    private static final long MAX_NS = TimeUnit.HOURS.toNanos(1);

    private final Recorder recorder = new Recorder(MIN_NS, MAX_NS, DIGITS);
    private final Histogram total = new Histogram(MIN_NS, MAX_NS, DIGITS);
    private Histogram interval;

    /** Records a latency, clamped to the range from zero to one hour. */
    public void record(long tookNs) {
        recorder.recordValue(Math.max(0, Math.min(MAX_NS, tookNs)));
    }

    /** Merges the values recorded since the previous call. */
    private void collect() {
        interval = recorder.getIntervalHistogram(interval);
        total.add(interval);
    }

    public long count() {
        collect();
        return total.getTotalCount();
    }

    /**
     * Returns a percentile in milliseconds, or NaN if nothing was recorded.
     *
     * @param percent a value above 0 and at most 100
     */
    public double percentileMs(double percent) {
        collect();
        return total.getTotalCount() == 0 ? Double.NaN : total.getValueAtPercentile(percent) / 1e6;
    }

    /**
     * Adds {@code p50Ms}, {@code p90Ms}, {@code p99Ms}, {@code p999Ms}, {@code p9999Ms}, {@code maxMs} and
     * {@code meanMs}, which are null if nothing was recorded, and the count {@code latencies}.
     *
     * @param prefix an optional name prefix: {@code ack} yields {@code ackP50Ms}
     */
    public void putInto(ResultLine line, String prefix) {
        line.put(name(prefix, "p50Ms"), percentileMs(50))
                .put(name(prefix, "p90Ms"), percentileMs(90))
                .put(name(prefix, "p99Ms"), percentileMs(99))
                .put(name(prefix, "p999Ms"), percentileMs(99.9))
                .put(name(prefix, "p9999Ms"), percentileMs(99.99))
                .put(name(prefix, "maxMs"), percentileMs(100))
                .put(name(prefix, "meanMs"), count() == 0 ? Double.NaN : total.getMean() / 1e6)
                .put(name(prefix, "latencies"), count());
    }

    private static String name(String prefix, String name) {
        return prefix.isEmpty() ? name : prefix + Character.toUpperCase(name.charAt(0)) + name.substring(1);
    }
}
