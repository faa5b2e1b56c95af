package io.braid.broker.metrics;

import io.braid.broker.coordinator.CoordinatorEvents;
import io.braid.broker.queue.admin.QueueCensus;
import io.braid.broker.share.QueueEvents;
import io.braid.broker.share.QueueTotals;
import io.braid.protocol.runtime.NodeRuntime;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Timer;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/** Metrics for queues: event counters, and gauges from a periodic {@link QueueCensus}. Thread-safe. */
public final class QueueMetrics implements QueueEvents, CoordinatorEvents {
    private final Map<Metric, ToLongFunction<QueueTotals>> readings = Map.of(
            Metric.QUEUE_BACKLOG, QueueTotals::backlog,
            Metric.QUEUE_IN_FLIGHT, QueueTotals::inFlight,
            Metric.QUEUE_RETRYING, QueueTotals::retrying,
            Metric.QUEUE_DELAYED, QueueTotals::delayed,
            Metric.QUEUE_OLDEST_AGE, this::oldestSeconds,
            Metric.QUEUE_STUCK_KEYS, QueueTotals::stuckKeys,
            Metric.QUEUE_PENDING_DEAD_LETTERS, QueueTotals::pendingDeadLetters,
            Metric.QUEUE_DEAD_LETTERS, QueueTotals::deadLetters,
            Metric.QUEUE_PROBLEMS, QueueTotals::problems);

    private final NodeRuntime runtime;
    private final Map<QueueEvents.Kind, Counter> events = new EnumMap<>(QueueEvents.Kind.class);
    private final Map<Metric, Meters.Series> gauges = new EnumMap<>(Metric.class);
    private final Timer loads;
    private volatile LongSupplier sessions = () -> 0;
    private volatile long partitions;
    private volatile boolean incomplete;

    QueueMetrics(NodeRuntime runtime, Meters meters) {
        this.runtime = runtime;
        for (QueueEvents.Kind kind : QueueEvents.Kind.values()) {
            events.put(kind, meters.counter(Metric.QUEUE_RECORDS, kind.name().toLowerCase(Locale.ROOT)));
        }
        for (Metric metric : readings.keySet()) {
            gauges.put(metric, meters.series(metric));
        }
        meters.gauge(Metric.QUEUE_PARTITIONS, () -> partitions);
        meters.gauge(Metric.QUEUE_INCOMPLETE, () -> incomplete ? 1 : 0);
        meters.gauge(Metric.QUEUE_SESSIONS, () -> sessions.getAsLong());
        loads = meters.timer(Metric.QUEUE_LOAD_SECONDS);
    }

    /** Reports the number of share sessions from now on. */
    public void watchSessions(LongSupplier source) {
        sessions = source;
    }

    @Override
    public void loaded(long records, long millis) {
        loads.record(millis, TimeUnit.MILLISECONDS);
    }

    @Override
    public void count(QueueEvents.Kind kind, long records) {
        events.get(kind).increment((double) records);
    }

    /** Replaces the series of all groups. */
    public void onCensus(QueueCensus.Counts census) {
        partitions = census.partitions();
        incomplete = census.incomplete();
        gauges.forEach((metric, gauge) -> {
            Map<List<String>, Long> values = new HashMap<>();
            census.groups()
                    .forEach(group -> values.put(
                            List.of(group.name()), readings.get(metric).applyAsLong(group.totals())));
            gauge.replace(values);
        });
    }

    private long oldestSeconds(QueueTotals totals) {
        return TimeUnit.MILLISECONDS.toSeconds(
                totals.oldestAgeMs(runtime.wallMs()).orElse(0L));
    }
}
