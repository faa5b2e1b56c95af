package io.braid.broker.metrics;

import io.braid.broker.link.MirrorActivity;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** Publishes this broker's part of each mirror link. Updated by one thread. */
public final class MirrorMetrics {

    /** The state of a link on this broker. */
    public record Values(MirrorActivity.Totals totals, boolean unreachable, boolean paused, boolean syncFails) {
        boolean incomplete() {
            return syncFails || unreachable || totals.failingPartitions() > 0 || (paused && totals.lagRecords() > 0);
        }
    }

    /** The meters of one link. */
    private final class Link {
        private final String name;
        private final List<Meter> meters;
        private volatile Values values;

        Link(String name, Values first) {
            this.name = name;
            this.values = first;
            this.meters = List.of(
                    register(Metric.MIRROR_LAG_RECORDS, now -> now.totals.lagRecords()),
                    register(Metric.MIRROR_LAG_SECONDS, now -> now.totals.lagMs() / 1000.0),
                    register(Metric.MIRROR_LAG_PARTIAL, now -> now.totals.complete() ? 0 : 1),
                    register(Metric.MIRROR_ACTIVE, now -> now.totals.activePartitions()),
                    register(Metric.MIRROR_STOPPED, now -> now.totals.stoppedPartitions()),
                    register(Metric.MIRROR_FAILING, now -> now.totals.failingPartitions()),
                    register(Metric.MIRROR_UNREACHABLE, now -> now.unreachable() ? 1 : 0),
                    register(Metric.MIRROR_PAUSED, now -> now.paused() ? 1 : 0),
                    register(Metric.MIRROR_INCOMPLETE, now -> now.incomplete() ? 1 : 0),
                    register(Metric.MIRROR_RECORDS, now -> now.totals.copiedRecords()),
                    register(Metric.MIRROR_BYTES, now -> now.totals.copiedBytes()));
        }

        private Meter register(Metric metric, ToDoubleFunction<Values> value) {
            ToDoubleFunction<Link> current = link -> value.applyAsDouble(link.values);
            return metric.kind() == Metric.Kind.COUNTER
                    ? FunctionCounter.builder(metric.meter(), this, current)
                            .description(metric.doc())
                            .tag("link", name)
                            .register(registry)
                    : Gauge.builder(metric.meter(), this, current)
                            .description(metric.doc())
                            .tag("link", name)
                            .register(registry);
        }
    }

    private final MeterRegistry registry;
    private final Map<String, Link> links = new HashMap<>();

    MirrorMetrics(MeterRegistry registry) {
        this.registry = registry;
    }

    public void report(String link, Values values) {
        links.computeIfAbsent(link, name -> new Link(name, values)).values = values;
    }

    /** Removes the series of all other links. */
    public void retain(Collection<String> names) {
        for (Link link : List.copyOf(links.values())) {
            if (!names.contains(link.name)) {
                links.remove(link.name).meters.forEach(registry::remove);
            }
        }
    }
}
