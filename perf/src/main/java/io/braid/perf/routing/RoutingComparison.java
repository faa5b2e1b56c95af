package io.braid.perf.routing;

import io.braid.perf.measure.ResultLine;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/** The cost of leader changes in one routing mode. Immutable. */
final class RoutingComparison {
    private final RoutingMode way;
    private final int changes;
    private final long rejectedBatches;
    private final int failedRecords;
    private final double[] staleMs;
    private final double[] extraMs;
    private final double[] latencyMs;

    /**
     * @param changes the leader changes during the workload
     * @param aroundMs the window before and after a change in which delays are attributed to it
     * @param rejectedBatches the number of batches retried after an error or a missing response
     */
    RoutingComparison(
            RoutingMode way,
            List<LeaderChange> changes,
            EpochArrivalTimes arrivals,
            Latencies latencies,
            long aroundMs,
            long rejectedBatches) {
        this.way = way;
        this.changes = changes.size();
        this.rejectedBatches = rejectedBatches;
        this.failedRecords = latencies.failed();
        this.latencyMs = latencies.ascendingMs();
        double median = percentile(latencyMs, 50);
        this.extraMs = changes.stream()
                .mapToDouble(change -> latencies.longestMs(
                        change.partition(), change.appliedMs() - aroundMs, change.appliedMs() + aroundMs))
                .map(longest -> Math.max(0, longest - median))
                .sorted()
                .toArray();
        // The client may see a change before the first broker logs it; count that as zero.
        this.staleMs = changes.stream()
                .flatMapToLong(change -> age(change, arrivals.sawMs(change)))
                .mapToDouble(age -> Math.max(0, age))
                .sorted()
                .toArray();
    }

    private static LongStream age(LeaderChange change, OptionalLong sawMs) {
        return sawMs.isPresent() ? LongStream.of(sawMs.getAsLong() - change.appliedMs()) : LongStream.empty();
    }

    /** Returns the nearest-rank percentile of sorted values, or NaN if there are none. */
    static double percentile(double[] ascending, double percent) {
        if (ascending.length == 0) {
            return Double.NaN;
        }
        int rank = (int) Math.ceil(percent / 100 * ascending.length);
        return ascending[Math.max(0, rank - 1)];
    }

    /**
     * Adds the measurements. {@code stale} is the time from the first broker applying a change until the client's
     * routing table shows it. {@code extra} is, per change, the partition's maximum latency minus the median.
     */
    ResultLine put(ResultLine line) {
        line.put("way", way.text())
                .put("leaderChanges", changes)
                .put("unseenChanges", changes - staleMs.length)
                .put("refusedBatches", rejectedBatches)
                .put("refusedBatchesPerChange", perChange())
                .put("failedRecords", failedRecords)
                .put("records", latencyMs.length);
        percentiles(line, "stale", staleMs);
        percentiles(line, "extra", extraMs);
        percentiles(line, "latency", latencyMs);
        return line;
    }

    private double perChange() {
        return changes == 0 ? Double.NaN : (double) rejectedBatches / changes;
    }

    private static void percentiles(ResultLine line, String name, double[] ascending) {
        line.put(name + "P50Ms", percentile(ascending, 50));
        line.put(name + "P99Ms", percentile(ascending, 99));
        line.put(name + "MaxMs", percentile(ascending, 100));
    }

    /** Returns whether no record failed and, in watch mode, the client saw every change. */
    boolean good() {
        return failedRecords == 0 && changes > 0 && (way != RoutingMode.WATCH || staleMs.length == changes);
    }

    /** Returns the header of the Markdown table. */
    static String tableHead() {
        return "| mode | leader changes | retried batches per change | failed records | stale routing, ms:"
                + " p50, p99 | added latency per change, ms: p50, p99 |\n|---|---|---|---|---|---|";
    }

    String tableRow() {
        return String.format(
                Locale.ROOT,
                "| %s | %d | %.2f | %d | %.0f, %.0f | %.1f, %.1f |",
                way.text(),
                changes,
                perChange(),
                failedRecords,
                percentile(staleMs, 50),
                percentile(staleMs, 99),
                percentile(extraMs, 50),
                percentile(extraMs, 99));
    }
}
