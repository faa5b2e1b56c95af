package io.braid.broker.metrics;

import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.apache.ratis.metrics.impl.RatisMetricRegistryImpl;
import org.apache.ratis.thirdparty.com.codahale.metrics.Counting;
import org.apache.ratis.thirdparty.com.codahale.metrics.Gauge;
import org.apache.ratis.thirdparty.com.codahale.metrics.Metric;

/**
 * Exposes Ratis's own metrics. Its Dropwizard registries come and go with its servers, so each {@link #refresh()} lists
 * them again. Thread-safe.
 */
final class RatisMetrics implements AutoCloseable {

    private final Set<RatisMetricRegistry> live = ConcurrentHashMap.newKeySet();
    private final Consumer<RatisMetricRegistry> onCreated = live::add;
    private final Consumer<RatisMetricRegistry> onRemoved = live::remove;
    private final MultiGauge rows;

    RatisMetrics(Meters meters) {
        rows = meters.multiGauge(io.braid.broker.metrics.Metric.RATIS);
        MetricRegistries.global().addReporterRegistration(onCreated, onRemoved);
    }

    /** Discovers the current metrics. Call before each scrape. */
    void refresh() {
        List<MultiGauge.Row<?>> found = new ArrayList<>();
        for (RatisMetricRegistry registry : live) {
            if (registry instanceof RatisMetricRegistryImpl dropwizard) {
                rowsOf(dropwizard, found);
            }
        }
        rows.register(found, true);
    }

    private static void rowsOf(RatisMetricRegistryImpl registry, List<MultiGauge.Row<?>> found) {
        MetricRegistryInfo info = registry.getMetricRegistryInfo();
        String component = info.getMetricsComponentName();
        String prefix = info.getApplicationName() + "." + component + "." + info.getPrefix() + ".";
        registry.getDropWizardMetricRegistry().getMetrics().forEach((name, metric) -> {
            if (metric instanceof Counting || metric instanceof Gauge<?>) {
                String local = name.startsWith(prefix) ? name.substring(prefix.length()) : name;
                found.add(MultiGauge.Row.of(
                        Tags.of("component", component, "metric", local), metric, RatisMetrics::read));
            }
        });
    }

    private static double read(Metric metric) {
        if (metric instanceof Counting counting) {
            return counting.getCount();
        }
        Object value = ((Gauge<?>) metric).getValue();
        return value instanceof Number number ? number.doubleValue() : Double.NaN;
    }

    @Override
    public void close() {
        MetricRegistries.global().removeReporterRegistration(onCreated, onRemoved);
    }
}
