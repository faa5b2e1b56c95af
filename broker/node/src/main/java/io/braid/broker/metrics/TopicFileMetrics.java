package io.braid.broker.metrics;

import java.util.function.LongSupplier;

/** The metrics of a node's topic files. Thread-safe. */
public final class TopicFileMetrics {
    private final Meters meters;

    TopicFileMetrics(Meters meters) {
        this.meters = meters;
    }

    public void bind(LongSupplier files, LongSupplier fileBytes, LongSupplier cacheBytes, LongSupplier failures) {
        meters.gauge(Metric.TOPIC_FILES, files);
        meters.gauge(Metric.TOPIC_FILE_BYTES, fileBytes);
        meters.gauge(Metric.TOPIC_CACHE_BYTES, cacheBytes);
        meters.counter(Metric.TOPIC_FILE_FAILURES, failures::getAsLong);
    }
}
