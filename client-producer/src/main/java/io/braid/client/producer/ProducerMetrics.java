package io.braid.client.producer;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The producer's metrics. They are updated per batch or request, never per record. Thread-safe. */
final class ProducerMetrics {
    private static final String PREFIX = "braid.producer.";

    private final MeterRegistry registry;
    private final Tags tags;
    private final List<Meter> meters = new ArrayList<>();
    private final Counter records;
    private final Counter bytes;
    private final Counter errors;
    private final Counter retries;
    private final Counter epochs;
    private final DistributionSummary batchBytes;
    private final DistributionSummary requestBatches;
    private final Timer requests;
    private final Timer blocked;

    ProducerMetrics(MeterRegistry registry, String clientId) {
        this.registry = registry;
        this.tags = Tags.of("client.id", clientId);
        records = counter("records", null, "Records acknowledged");
        bytes = counter("bytes", "bytes", "Bytes of acknowledged batches before compression");
        errors = counter("errors", null, "Records that failed permanently");
        retries = counter("retries", null, "Batches queued for a retry after an error or a missing response");
        epochs = counter(
                "ids",
                null,
                "Producer ids requested: one at startup, and one whenever the epochs of an id are exhausted");
        batchBytes = summary("batch.size", "bytes", "Size of acknowledged batches before compression");
        requestBatches = summary("request.batches", null, "Batches per request");
        requests = timer("request.latency", "Time from sending a request to receiving its response");
        blocked = timer("blocked", "Time that sends were blocked waiting for buffer memory");
    }

    void gauges(Supplier<Number> usedBytes, Supplier<Number> partitions) {
        gauge("buffer.used", "bytes", "Memory used by buffered records", usedBytes);
        gauge("partitions.active", null, "Partitions with unacknowledged records", partitions);
    }

    private Counter counter(String name, String unit, String description) {
        return keep(Counter.builder(PREFIX + name)
                .description(description)
                .baseUnit(unit)
                .tags(tags)
                .register(registry));
    }

    private DistributionSummary summary(String name, String unit, String description) {
        return keep(DistributionSummary.builder(PREFIX + name)
                .description(description)
                .baseUnit(unit)
                .tags(tags)
                .register(registry));
    }

    private Timer timer(String name, String description) {
        return keep(
                Timer.builder(PREFIX + name).description(description).tags(tags).register(registry));
    }

    private void gauge(String name, String unit, String description, Supplier<Number> value) {
        keep(Gauge.builder(PREFIX + name, value)
                .description(description)
                .baseUnit(unit)
                .tags(tags)
                .register(registry));
    }

    private <M extends Meter> M keep(M meter) {
        meters.add(meter);
        return meter;
    }

    void onFinished(CompletedBatch one) {
        onFinished(one.batch().count, one.batch().bytes, one.failure() == null);
    }

    void onFinished(int count, int sizeBytes, boolean written) {
        if (written) {
            records.increment(count);
            bytes.increment(sizeBytes);
            batchBytes.record(sizeBytes);
        } else {
            errors.increment(count);
        }
    }

    void onRequest(int batches) {
        requestBatches.record(batches);
    }

    void onResponse(long latencyNs) {
        requests.record(latencyNs, TimeUnit.NANOSECONDS);
    }

    void onRetry() {
        retries.increment();
    }

    void onIdentity() {
        epochs.increment();
    }

    void onBlocked(long waitedNs) {
        blocked.record(waitedNs, TimeUnit.NANOSECONDS);
    }

    /** Removes the meters from the registry. */
    void close() {
        meters.forEach(registry::remove);
    }
}
