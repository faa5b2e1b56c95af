package io.braid.broker.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;

/** Creates meters from their descriptions in {@link Metric}. Thread-safe. */
final class Meters {

    private static final Duration[] LATENCY_BUCKETS = LongStream.of(
                    100, 250, 500, 1_000, 2_500, 5_000, 10_000, 25_000, 50_000, 100_000, 250_000, 500_000, 1_000_000,
                    5_000_000)
            .mapToObj(micros -> Duration.of(micros, ChronoUnit.MICROS))
            .toArray(Duration[]::new);

    private final MeterRegistry registry;
    /**
     * Strong references to the counters' sources. Micrometer holds them weakly, and a counter stops once its source is
     * collected.
     */
    private final Queue<DoubleSupplier> sources = new ConcurrentLinkedQueue<>();

    private final Map<Metric, LongSupplier> levels = new ConcurrentHashMap<>();

    Meters(MeterRegistry registry) {
        this.registry = registry;
    }

    /** Registers every {@link Metric.Kind#LEVEL}. */
    void registerLevels() {
        for (Metric metric : Metric.values()) {
            if (metric.kind() == Metric.Kind.LEVEL) {
                gauge(metric, () -> levels.getOrDefault(metric, () -> 0).getAsLong());
            }
        }
    }

    /** See {@link NodeMetrics#bind}. */
    void bind(Metric metric, LongSupplier source, String... tagValues) {
        switch (metric.kind()) {
            case LEVEL -> levels.put(metric, source);
            case GAUGE -> gauge(metric, source, tagValues);
            case COUNTER -> counter(metric, source::getAsLong, tagValues);
            case TIMER -> throw new IllegalArgumentException(metric + " is a timer, which has no source");
        }
    }

    Counter counter(Metric metric, String... tagValues) {
        return Counter.builder(metric.meter())
                .description(metric.doc())
                .tags(tags(metric, tagValues))
                .register(registry);
    }

    /** Registers a counter whose value comes from {@code source}. */
    void counter(Metric metric, DoubleSupplier source, String... tagValues) {
        sources.add(source);
        FunctionCounter.builder(metric.meter(), source, DoubleSupplier::getAsDouble)
                .description(metric.doc())
                .tags(tags(metric, tagValues))
                .register(registry);
    }

    /** Registers a gauge. The scraping thread calls {@code source}. */
    void gauge(Metric metric, LongSupplier source, String... tagValues) {
        Gauge.builder(metric.meter(), source, LongSupplier::getAsLong)
                .strongReference(true)
                .description(metric.doc())
                .tags(tags(metric, tagValues))
                .register(registry);
    }

    /** A gauge whose series are replaced together. */
    interface Series {
        /** Publishes one value for each list of tag values, and removes all other series. */
        void replace(Map<List<String>, ? extends Number> values);
    }

    Series series(Metric metric) {
        MultiGauge gauge = multiGauge(metric);
        return values -> {
            List<MultiGauge.Row<?>> rows = new ArrayList<>();
            values.forEach((tagValues, value) ->
                    rows.add(MultiGauge.Row.of(Tags.of(tags(metric, tagValues.toArray(String[]::new))), value)));
            gauge.register(rows, true);
        };
    }

    MultiGauge multiGauge(Metric metric) {
        return MultiGauge.builder(metric.meter()).description(metric.doc()).register(registry);
    }

    Timer timer(Metric metric, String... tagValues) {
        return Timer.builder(metric.meter())
                .description(metric.doc())
                .tags(tags(metric, tagValues))
                .serviceLevelObjectives(LATENCY_BUCKETS)
                .register(registry);
    }

    private static String[] tags(Metric metric, String... values) {
        if (values.length != metric.tags().size()) {
            throw new IllegalArgumentException(metric + " has tags " + metric.tags());
        }
        String[] tags = new String[values.length * 2];
        for (int i = 0; i < values.length; i++) {
            tags[2 * i] = metric.tags().get(i);
            tags[2 * i + 1] = values[i];
        }
        return tags;
    }
}
