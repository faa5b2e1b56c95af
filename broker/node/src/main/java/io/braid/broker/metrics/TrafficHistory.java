package io.braid.broker.metrics;

import io.braid.broker.http.cluster.RecentTraffic;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.distribution.CountAtBucket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Keeps the last hour of this node's traffic, so that the console can plot it without a database. Thread-safe. */
public final class TrafficHistory implements RecentTraffic {
    private static final int POINTS = 360;
    private static final double SHARE = 0.99;

    private enum Series {
        BYTES_IN("bytesIn"),
        BYTES_OUT("bytesOut"),
        RECORDS_IN("recordsIn"),
        REQUESTS("requests"),
        PRODUCE_P99("produceP99Ms"),
        FETCH_P99("fetchP99Ms");

        final String title;

        Series(String title) {
            this.title = title;
        }
    }

    private final MeterRegistry registry;
    private final ArrayDeque<Map<Series, Double>> points = new ArrayDeque<>(); // guarded by this, like the fields below
    private Map<Series, Double> counted = Map.of();
    private final Map<String, double[]> latencies = new LinkedHashMap<>();
    private long lastMs;
    private boolean started;

    TrafficHistory(MeterRegistry registry) {
        this.registry = registry;
    }

    /** Adds a sample. Call every {@link #STEP_MS} ms. */
    public synchronized void sample(long nowMs) {
        double seconds = Math.max(1, nowMs - lastMs) / 1e3;
        Map<Series, Double> now = new EnumMap<>(Series.class);
        now.put(Series.BYTES_IN, counter(Metric.APPEND_BYTES));
        now.put(Series.BYTES_OUT, counter(Metric.READ_BYTES));
        now.put(Series.RECORDS_IN, counter(Metric.APPEND_RECORDS));
        now.put(Series.REQUESTS, requests());
        Map<Series, Double> point = new EnumMap<>(Series.class);
        now.forEach((series, count) -> {
            double more = Math.max(0, count - counted.getOrDefault(series, count));
            point.put(series, Math.round(more / seconds * 10) / 10.0);
        });
        point.put(Series.PRODUCE_P99, latency("PRODUCE"));
        point.put(Series.FETCH_P99, latency("FETCH"));
        counted = now;
        lastMs = nowMs;
        if (started) {
            points.add(point);
        }
        started = true;
        if (points.size() > POINTS) {
            points.remove();
        }
    }

    private double counter(Metric metric) {
        FunctionCounter found = registry.find(metric.meter()).functionCounter();
        return found == null ? 0 : found.count();
    }

    private double requests() {
        double all = 0;
        for (Timer timer : registry.find(Metric.REQUEST_SECONDS.meter()).timers()) {
            all += timer.count();
        }
        return all;
    }

    /**
     * Returns the upper bound, in milliseconds, of the histogram bucket that holds the 99th percentile since the last
     * sample, or 0 if there were no requests.
     */
    private double latency(String api) {
        Timer timer =
                registry.find(Metric.REQUEST_SECONDS.meter()).tag("api", api).timer();
        if (timer == null) {
            return 0;
        }
        CountAtBucket[] buckets = timer.takeSnapshot().histogramCounts();
        double[] before = latencies.getOrDefault(api, new double[buckets.length + 1]);
        double[] now = new double[buckets.length + 1];
        for (int i = 0; i < buckets.length; i++) {
            now[i] = buckets[i].count();
        }
        now[buckets.length] = timer.count();
        latencies.put(api, now);
        double all = now[buckets.length] - before[buckets.length];
        for (int i = 0; i < buckets.length; i++) {
            if (all > 0 && now[i] - before[i] >= all * SHARE) {
                return buckets[i].bucket(TimeUnit.MILLISECONDS);
            }
        }
        return all > 0 && buckets.length > 0 ? buckets[buckets.length - 1].bucket(TimeUnit.MILLISECONDS) : 0;
    }

    @Override
    public synchronized Samples last(long wanted) {
        List<Map<Series, Double>> all = new ArrayList<>(points);
        List<Map<Series, Double>> some = all.subList((int) Math.max(0, all.size() - wanted), all.size());
        Map<String, double[]> series = new LinkedHashMap<>();
        for (Series one : Series.values()) {
            series.put(
                    one.title,
                    some.stream().mapToDouble(point -> point.get(one)).toArray());
        }
        return new Samples(lastMs - some.size() * STEP_MS, series);
    }
}
