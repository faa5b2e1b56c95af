package io.braid.cli.settings;

import io.braid.client.producer.Acks;
import io.braid.client.producer.CompressionCodec;
import io.braid.client.producer.Partitioner;
import io.braid.client.producer.ProducerBuilder;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.RoundRobinPartitioner;
import org.apache.kafka.common.config.ConfigException;

/** Maps producer properties. */
final class ProducerKeys {
    private static final int MIN_BATCH_BYTES = 1 << 10;
    private static final int MAX_BATCH_BYTES = 512 << 20;
    private static final long MIN_BUFFER_BYTES = 256 << 10;
    private static final long MAX_BUFFER_BYTES = 1L << 40;
    private static final int MAX_REQUESTS_IN_FLIGHT = 5;
    private static final long MAX_LINGER_MS = 60_000;

    private final KafkaSettings settings;
    private final ConnectionKeys connection;

    ProducerKeys(KafkaSettings settings) {
        this.settings = settings;
        this.connection = new ConnectionKeys(settings);
    }

    void applyTo(ProducerBuilder<?, ?> producer) {
        settings.rejectIfSet(ProducerConfig.TRANSACTIONAL_ID_CONFIG, "transactions are not supported");
        producer.client(connection::applyTo);
        delivery(producer);
        settings.take(ProducerConfig.COMPRESSION_TYPE_CONFIG, String.class)
                .ifPresent(codec -> producer.compression(CompressionCodec.valueOf(codec.toUpperCase(Locale.ROOT))));
        sizes(producer);
        times(producer);
        settings.takeWithin(ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION, 1, MAX_REQUESTS_IN_FLIGHT)
                .ifPresent(count -> producer.maxRequestsInFlight((int) count));
        partitioner(producer);
    }

    private void delivery(ProducerBuilder<?, ?> producer) {
        Acks acks = acks(settings.takeOrDefault(ProducerConfig.ACKS_CONFIG, String.class));
        producer.acks(acks);
        settings.take(ProducerConfig.RETRIES_CONFIG, Integer.class).ifPresent(producer::retries);
        settings.take(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, Boolean.class).ifPresent(enabled -> {
            if (enabled && acks != Acks.ALL) {
                throw new ConfigException(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, true, "requires acks=all");
            }
            producer.idempotent(enabled);
        });
    }

    private static Acks acks(String text) {
        return switch (text) {
            case "0" -> Acks.NONE;
            case "1" -> Acks.LEADER;
            default -> Acks.ALL;
        };
    }

    /** Ensures that a batch fits in a request, and that two batches fit in the buffer. */
    private void sizes(ProducerBuilder<?, ?> producer) {
        int request = (int)
                settings.takeOrDefaultWithin(ProducerConfig.MAX_REQUEST_SIZE_CONFIG, MIN_BATCH_BYTES, MAX_BATCH_BYTES);
        int batch = (int) settings.takeOrDefaultWithin(ProducerConfig.BATCH_SIZE_CONFIG, MIN_BATCH_BYTES, request);
        long buffer = settings.takeOrDefaultWithin(
                ProducerConfig.BUFFER_MEMORY_CONFIG, Math.max(MIN_BUFFER_BYTES, 2L * batch), MAX_BUFFER_BYTES);
        producer.maxRequestBytes(request).batchBytes(batch).bufferBytes(buffer);
    }

    /**
     * Maps the time settings. The delivery timeout must be at least the linger time plus the request timeout. Unless it
     * is set explicitly, it is raised to that sum if necessary.
     */
    private void times(ProducerBuilder<?, ?> producer) {
        settings.takeWithin(ProducerConfig.MAX_BLOCK_MS_CONFIG, 0, Integer.MAX_VALUE)
                .ifPresent(ms -> producer.maxBlock(Duration.ofMillis(ms)));
        boolean lingers = settings.has(ProducerConfig.LINGER_MS_CONFIG);
        Duration linger =
                Duration.ofMillis(settings.takeOrDefaultWithin(ProducerConfig.LINGER_MS_CONFIG, 0, MAX_LINGER_MS));
        if (lingers) {
            producer.linger(linger);
        }
        long leastMs = connection.requestTimeout().plus(linger).toMillis();
        Optional<Integer> given = settings.take(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, Integer.class);
        if (given.isPresent() && given.get() < leastMs) {
            throw new ConfigException(
                    ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG,
                    given.get(),
                    "must be at least request.timeout.ms + linger.ms, which is " + leastMs);
        }
        long deliveryMs = settings.takeOrDefault(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, Integer.class);
        producer.deliveryTimeout(Duration.ofMillis(given.isPresent() ? given.get() : Math.max(leastMs, deliveryMs)));
    }

    private void partitioner(ProducerBuilder<?, ?> producer) {
        if (settings.takeOrDefault(ProducerConfig.PARTITIONER_IGNORE_KEYS_CONFIG, Boolean.class)) {
            producer.partitioner((topic, key, count) -> Partitioner.STICKY);
        }
        String roundRobin = RoundRobinPartitioner.class.getName();
        if (!settings.takeClasses(ProducerConfig.PARTITIONER_CLASS_CONFIG, Set.of(roundRobin))
                .isEmpty()) {
            producer.partitioner(Partitioner.roundRobin());
        }
        settings.rejectIfSet(
                ProducerConfig.PARTITIONER_CLASS_CONFIG, "the only supported partitioner is " + roundRobin);
    }
}
