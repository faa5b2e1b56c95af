package io.braid.broker;

import io.braid.broker.metrics.Metric;
import io.braid.broker.metrics.NodeMetrics;
import io.braid.image.ClusterImage;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** Exposes the cluster's health as gauges, computed at most once per metadata image. Thread-safe. */
final class ClusterGauges {

    private record Counted(long version, ClusterHealth health) {}

    private final int brokerId;
    private final Supplier<ClusterImage> images;
    private volatile Counted last;

    ClusterGauges(int brokerId, Supplier<ClusterImage> images) {
        this.brokerId = brokerId;
        this.images = images;
    }

    void bind(NodeMetrics metrics) {
        metrics.bind(Metric.METADATA_VERSION, () -> images.get().version());
        metrics.bind(Metric.TOPICS, () -> images.get().topicCount());
        bind(metrics, Metric.CLUSTER_BROKERS, ClusterHealth::brokers);
        bind(metrics, Metric.CLUSTER_BROKERS_FENCED, ClusterHealth::fenced);
        bind(metrics, Metric.CLUSTER_SHARDS, ClusterHealth::shards);
        bind(metrics, Metric.CLUSTER_SHARDS_OFFLINE, ClusterHealth::offline);
        bind(metrics, Metric.CLUSTER_SHARDS_UNDER_REPLICATED, ClusterHealth::underReplicated);
        bind(metrics, Metric.SHARDS_LED, ClusterHealth::led);
    }

    private void bind(NodeMetrics metrics, Metric metric, ToLongFunction<ClusterHealth> count) {
        metrics.bind(metric, () -> count.applyAsLong(health()));
    }

    private ClusterHealth health() {
        ClusterImage image = images.get();
        Counted counted = last;
        if (counted == null || counted.version() != image.version()) {
            counted = new Counted(image.version(), ClusterHealth.of(image, brokerId));
            last = counted;
        }
        return counted.health();
    }
}
