package io.braid.perf.routing;

import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.Sample;
import io.braid.perf.measure.load.Acknowledgments;
import java.util.List;

/**
 * The cost of leader changes in one routing mode.
 *
 * @param changes the leader changes during the workload
 * @param aroundMs the window before and after a change in which delays are attributed to it
 * @param rejectedBatches the number of batches retried after an error or a missing response
 */
record RoutingComparison(
        RoutingMode way,
        List<LeaderChange> changes,
        EpochArrivalTimes arrivals,
        Acknowledgments latencies,
        long aroundMs,
        long rejectedBatches) {
    private double[] extraMs(double median) {
        return changes.stream()
                .mapToDouble(change -> latencies.longestMs(
                        change.partition(), change.appliedMs() - aroundMs, change.appliedMs() + aroundMs))
                .map(longest -> Math.max(0, longest - median))
                .sorted()
                .toArray();
    }

    /** The client may see a change before the first broker logs it, which counts as zero. */
    private double[] staleMs() {
        return changes.stream()
                .flatMapToLong(change -> arrivals.sawMs(change).stream().map(sawMs -> sawMs - change.appliedMs()))
                .mapToDouble(age -> Math.max(0, age))
                .sorted()
                .toArray();
    }

    /**
     * Adds the measurements. {@code stale} is the time from the first broker applying a change until the client's
     * routing table shows it. {@code extra} is, per change, the partition's maximum latency minus the median.
     */
    ResultLine put(ResultLine line) {
        double[] latencyMs = latencies.ascendingMs();
        line.put("way", way.text())
                .put("leaderChanges", changes.size())
                .put("unseenChanges", changes.size() - staleMs().length)
                .put("refusedBatches", rejectedBatches)
                .put("refusedBatchesPerChange", (double) rejectedBatches / changes.size())
                .put("failedRecords", latencies.failed())
                .put("records", latencyMs.length);
        percentiles(line, "stale", staleMs());
        percentiles(line, "extra", extraMs(Sample.percentile(latencyMs, 50)));
        percentiles(line, "latency", latencyMs);
        return line;
    }

    private static void percentiles(ResultLine line, String name, double[] ascending) {
        line.put(name + "P50Ms", Sample.percentile(ascending, 50));
        line.put(name + "P99Ms", Sample.percentile(ascending, 99));
        line.put(name + "MaxMs", Sample.percentile(ascending, 100));
    }

    /** Returns whether no record failed and, in watch mode, the client saw every change. */
    boolean good() {
        return latencies.failed() == 0
                && changes.size() > 0
                && (way != RoutingMode.WATCH || staleMs().length == changes.size());
    }
}
