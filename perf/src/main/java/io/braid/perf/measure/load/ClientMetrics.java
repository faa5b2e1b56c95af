package io.braid.perf.measure.load;

import java.util.Map;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;

/** Reads the metrics of kafka-clients. Pure. */
public final class ClientMetrics {
    private ClientMetrics() {}

    /** Returns the value of a metric, or NaN if the library has no such metric. */
    public static double value(Map<MetricName, ? extends Metric> metrics, String name) {
        return metrics.values().stream()
                .filter(metric -> metric.metricName().name().equals(name))
                .mapToDouble(metric -> ((Number) metric.metricValue()).doubleValue())
                .findFirst()
                .orElse(Double.NaN);
    }
}
