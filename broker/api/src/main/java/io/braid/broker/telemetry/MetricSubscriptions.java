package io.braid.broker.telemetry;

import io.braid.broker.audit.AuditLog;
import io.braid.broker.config.ClientMetricsConfigs;
import io.braid.broker.config.ClientMetricsConfigs.Subscription;
import io.braid.broker.config.value.ConfigException;
import io.braid.image.ClusterImage;
import io.braid.image.config.ResourceConfig;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The cluster's client metrics subscriptions, parsed once after each change. Thread-safe. */
final class MetricSubscriptions {
    private static final Logger LOG = LoggerFactory.getLogger(MetricSubscriptions.class);

    private final Supplier<ClusterImage> image;

    // Guarded by this.
    private List<ResourceConfig> stored = List.of();
    private List<Subscription> parsed = List.of();

    MetricSubscriptions(Supplier<ClusterImage> image) {
        this.image = image;
    }

    /** Merges the matching subscriptions. As in Kafka, the shortest interval applies, and at most the default. */
    RequestedMetrics of(ClientInstance client) {
        SortedSet<String> prefixes = new TreeSet<>();
        int intervalMs = ClientMetricsConfigs.DEFAULT_INTERVAL_MS;
        for (Subscription subscription : current()) {
            if (subscription.match().stream()
                    .allMatch(match -> match.pattern().matches(client.get(match.property())))) {
                prefixes.addAll(subscription.metrics());
                intervalMs = Math.min(intervalMs, subscription.intervalMs());
            }
        }
        return new RequestedMetrics(
                prefixes.contains(RequestedMetrics.ALL) ? List.of(RequestedMetrics.ALL) : List.copyOf(prefixes),
                intervalMs);
    }

    private synchronized List<Subscription> current() {
        List<ResourceConfig> latest = image.get().clientMetrics();
        if (!latest.equals(stored)) {
            parsed = latest.stream().flatMap(MetricSubscriptions::parse).toList();
        }
        stored = latest;
        return parsed;
    }

    private static Stream<Subscription> parse(ResourceConfig config) {
        try {
            return Stream.of(ClientMetricsConfigs.parse(config.configs()));
        } catch (ConfigException e) { // an earlier release accepted patterns that RE2 does not support
            LOG.warn(
                    "event=subscription_ignored name={} reason={}",
                    AuditLog.quoted(config.name()),
                    AuditLog.quoted(e.getMessage()));
            return Stream.empty();
        }
    }
}
