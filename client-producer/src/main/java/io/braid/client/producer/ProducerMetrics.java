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
    private final MeterRegistry registry;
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
        Tags tags = Tags.of("client.id", clientId);
        records = keep(Counter.builder("braid.producer.records")
                .description("Records acknowledged")
                .tags(tags)
                .register(registry));
        bytes = keep(Counter.builder("braid.producer.bytes")
                .description("Bytes of acknowledged batches before compression")
                .baseUnit("bytes")
                .tags(tags)
                .register(registry));
        errors = keep(Counter.builder("braid.producer.errors")
                .description("Records that failed permanently")
                .tags(tags)
                .register(registry));
        retries = keep(Counter.builder("braid.producer.retries")
                .description("Batches queued for a retry after an error or a missing response")
                .tags(tags)
                .register(registry));
        epochs = keep(Counter.builder("braid.producer.ids")
                .description(
                        "Producer ids requested: one at startup, and one whenever the epochs of an id are exhausted")
                .tags(tags)
                .register(registry));
        batchBytes = keep(DistributionSummary.builder("braid.producer.batch.size")
                .description("Size of acknowledged batches before compression")
                .baseUnit("bytes")
                .tags(tags)
                .register(registry));
        requestBatches = keep(DistributionSummary.builder("braid.producer.request.batches")
                .description("Batches per request")
                .tags(tags)
                .register(registry));
        requests = keep(Timer.builder("braid.producer.request.latency")
                .description("Time from sending a request to receiving its response")
                .tags(tags)
                .register(registry));
        blocked = keep(Timer.builder("braid.producer.blocked")
                .description("Time that sends were blocked waiting for buffer memory")
                .tags(tags)
                .register(registry));
    }

    void gauges(String clientId, Supplier<Number> usedBytes, Supplier<Number> partitions) {
        keep(Gauge.builder("braid.producer.buffer.used", usedBytes)
                .description("Memory used by buffered records")
                .baseUnit("bytes")
                .tags("client.id", clientId)
                .register(registry));
        keep(Gauge.builder("braid.producer.partitions.active", partitions)
                .description("Partitions with unacknowledged records")
                .tags("client.id", clientId)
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
