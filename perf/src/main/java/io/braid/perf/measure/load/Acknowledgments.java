package io.braid.perf.measure.load;

import io.braid.perf.measure.LatencyRecorder;
import java.util.Arrays;
import java.util.BitSet;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * The ledger of a {@link SteadyLoad}: the acknowledgment time of each record. Record N belongs to partition N modulo the
 * partition count. Times in nanoseconds are {@link System#nanoTime} values. Thread-safe.
 */
public final class Acknowledgments {
    private final FixedSchedule schedule;
    private final long startMs;
    private final int partitions;
    private final BitSet acknowledged = new BitSet();
    private long[] timesNs = new long[1 << 16];
    private int failed;

    /** @param startMs the wall-clock time at which the schedule starts */
    public Acknowledgments(FixedSchedule schedule, long startMs, int partitions) {
        this.schedule = schedule;
        this.startMs = startMs;
        this.partitions = partitions;
    }

    public synchronized void onCompletion(int number, long nowNs, boolean succeeded) {
        if (number >= timesNs.length) {
            timesNs = Arrays.copyOf(timesNs, 2 * number);
        }
        timesNs[number] = nowNs;
        acknowledged.set(number, succeeded);
        failed += succeeded ? 0 : 1;
    }

    public synchronized int count() {
        return acknowledged.cardinality();
    }

    public synchronized int failed() {
        return failed;
    }

    /** Returns the latencies of all acknowledged records, from their scheduled times. */
    public synchronized double[] ascendingMs() {
        return acknowledged.stream()
                .mapToDouble(number -> latencyNs(number) / 1e6)
                .sorted()
                .toArray();
    }

    /** Returns the latencies of the records with numbers from {@code from} to {@code to}, exclusive. */
    public synchronized LatencyRecorder latencies(int from, int to) {
        LatencyRecorder latencies = new LatencyRecorder();
        IntStream.range(from, to).filter(acknowledged::get).forEach(number -> latencies.record(latencyNs(number)));
        return latencies;
    }

    /** Returns the maximum latency of a partition's records that were due in a wall-clock interval, or 0. */
    public synchronized double longestMs(int partition, long fromMs, long toMs) {
        return records(partition)
                .filter(number -> dueMs(number) >= fromMs && dueMs(number) < toMs)
                .mapToDouble(number -> latencyNs(number) / 1e6)
                .max()
                .orElse(0);
    }

    /** Returns a partition's longest gap between acknowledgments that ends in the interval. An open gap ends with it. */
    public synchronized double longestGapMs(int partition, long fromNs, long toNs) {
        long[] times = LongStream.concat(times(partition).filter(ns -> ns - toNs <= 0), LongStream.of(toNs))
                .toArray();
        return IntStream.range(1, times.length)
                .filter(i -> times[i] - fromNs >= 0)
                .mapToDouble(i -> (times[i] - times[i - 1]) / 1e6)
                .max()
                .orElse(0);
    }

    /** Returns the time from {@code fromNs} until every partition had another acknowledgment, or NaN if one had none. */
    public synchronized double allWrittenMs(long fromNs) {
        double latest = 0;
        for (int partition = 0; partition < partitions; partition++) {
            OptionalLong first = times(partition).filter(ns -> ns - fromNs >= 0).findFirst();
            latest = Math.max(latest, first.isPresent() ? (first.getAsLong() - fromNs) / 1e6 : Double.NaN);
        }
        return latest;
    }

    private IntStream records(int partition) {
        return IntStream.iterate(partition, number -> number < acknowledged.length(), number -> number + partitions)
                .filter(acknowledged::get);
    }

    private LongStream times(int partition) {
        return records(partition).mapToLong(number -> timesNs[number]);
    }

    private long latencyNs(int number) {
        return timesNs[number] - schedule.dueNs(number);
    }

    private long dueMs(int number) {
        return startMs + (schedule.dueNs(number) - schedule.startNs()) / 1_000_000;
    }
}
