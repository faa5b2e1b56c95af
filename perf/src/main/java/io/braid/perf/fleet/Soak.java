package io.braid.perf.fleet;

import io.braid.perf.measure.Driver;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.Trend;
import io.braid.perf.measure.UsageWindow;
import io.braid.perf.measure.load.LoadTopics;
import java.util.Arrays;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Runs a load in periods of about two minutes. In the first third, it kills and restarts one node, and then replaces
 * another node's disk. The other two thirds show whether heap, disk use and latency stay flat. The load pauses after
 * each of their periods for a full collection. Owned by one thread; the faults run on another.
 */
final class Soak {
    private static final int PERIOD_SECONDS = 120;
    private static final long MAX_DOWN_MS = 20_000;
    private static final long EXTENSION_MS = 1_000;
    private static final int KILLED_NODE = 2;
    private static final int REPLACED_NODE = 3;

    private final FleetNodes nodes;
    private final LoadTopics topics;
    private final RandomLoad load;
    private final Consumer<String> log;
    private final int periods;
    private final long periodMs;

    Soak(FleetNodes nodes, LoadTopics topics, RandomLoad load, int seconds, Consumer<String> log) {
        this.nodes = nodes;
        this.topics = topics;
        this.load = load;
        this.log = log;
        periods = Math.max(Trend.MIN_VALUES, seconds / PERIOD_SECONDS);
        periodMs = seconds * 1_000L / periods;
    }

    /** Runs the first third, and extends it until the cluster has recovered from both faults. */
    void withFaults(ResultLine line) throws Exception {
        load.run(periodMs);
        double[] inSyncMs = new double[2];
        Driver faults = new Driver().start("faults", () -> {
            inSyncMs[0] = fail(KILLED_NODE, false);
            inSyncMs[1] = fail(REPLACED_NODE, true);
        });
        try {
            double maxMs = load.run((periods / 3 - 1) * periodMs).latencies().percentileMs(100);
            while (!faults.isDone()) {
                maxMs = Math.max(maxMs, load.run(EXTENSION_MS).latencies().percentileMs(100));
            }
            faults.finish();
            line.put("faultMaxMs", maxMs).put("killedInSyncMs", inSyncMs[0]).put("replacedInSyncMs", inSyncMs[1]);
        } finally {
            faults.interrupt();
            faults.close(); // Otherwise it could start a node after the cluster is closed.
        }
    }

    /** Returns the milliseconds from the node's start until it is in sync. */
    private double fail(int node, boolean replace) throws Exception {
        log.accept("killing node " + node + (replace ? " and deleting its data" : ""));
        nodes.cluster().kill(node);
        Thread.sleep(Math.min(MAX_DOWN_MS, periodMs));
        if (replace) {
            nodes.replaceDisk(node);
        }
        long startedNs = System.nanoTime();
        nodes.rejoin(node, topics);
        log.accept("node " + node + " is in sync");
        return (System.nanoTime() - startedNs) / 1e6;
    }

    /** Runs the remaining periods, and adds their measurements and trends. */
    void withoutFaults(ResultLine line) throws Exception {
        int first = periods / 3;
        double[] seconds = new double[periods];
        double[] heap = new double[periods];
        double[] disk = new double[periods];
        double[] p99 = new double[periods];
        long records = 0;
        double loadSeconds = 0;
        double cpuSeconds = 0;
        for (int period = first; period < periods; period++) {
            UsageWindow usage = UsageWindow.start(nodes.cluster().pids());
            RandomLoad.Result result = load.run(periodMs);
            cpuSeconds += usage.stop().brokerCpuSeconds();
            records += result.records();
            loadSeconds += result.seconds();
            seconds[period] = period * periodMs / 1e3;
            p99[period] = result.worstP99Ms();
            disk[period] = (double) nodes.diskBytes();
            heap[period] = (double) nodes.heapAfterGcBytes();
            log.accept(String.format(
                    Locale.ROOT,
                    "period %d of %d: heap %.0f MB, disk %.0f MB, worst p99 %.1f ms",
                    period + 1,
                    periods,
                    heap[period] / 1e6,
                    disk[period] / 1e6,
                    p99[period]));
        }
        line.putRate(records, loadSeconds)
                .put("cpuMicrosPerRecord", cpuSeconds * 1e6 / records)
                .put("worstP99Ms", Arrays.stream(p99).max().orElseThrow())
                .put(
                        "periodHeapBytes",
                        Arrays.stream(heap).skip(first).mapToObj(Math::round).toList())
                .put(
                        "periodDiskBytes",
                        Arrays.stream(disk).skip(first).mapToObj(Math::round).toList())
                .put("periodP99Ms", Arrays.stream(p99).skip(first).boxed().toList())
                .put("heapGrowthBytes", Math.round(Trend.of(seconds, heap).growth())) // Trend ignores the first third.
                .put("diskGrowthBytes", Math.round(Trend.of(seconds, disk).growth()))
                .put("p99GrowthMs", Trend.of(seconds, p99).growth());
    }
}
