package io.braid.perf.measure;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;

/**
 * The settings of a producer of either library. Immutable.
 *
 * @param batchBytes the maximum batch size
 * @param lingerMs the maximum time to wait for a batch to fill; Braid's producer waits only while another request
 *     is in flight, and zero disables waiting in both
 * @param compression none, gzip, snappy, lz4 or zstd
 * @param bufferBytes the memory for unacknowledged records
 * @param acks all, 1 or 0; Braid's producer supports only all
 * @param deliveryTimeout the time after which a send fails
 * @param maxBlock the maximum time that a send waits for memory or metadata
 * @param kafkaSettings overrides for kafka-clients; must be empty for Braid's producer
 */
public record ProducerSettings(
        Brokers brokers,
        String clientId,
        int batchBytes,
        int lingerMs,
        String compression,
        long bufferBytes,
        String acks,
        Duration deliveryTimeout,
        Duration maxBlock,
        Map<String, String> kafkaSettings) {

    public ProducerSettings {
        Objects.requireNonNull(brokers, "brokers");
        kafkaSettings = Map.copyOf(kafkaSettings);
    }

    /** Returns the defaults: 128 KB batches, 5 ms linger, a 64 MiB buffer, acks=all and five-minute timeouts. */
    public static ProducerSettings of(Brokers brokers) {
        return new ProducerSettings(
                brokers,
                "braid-perf",
                128 << 10,
                5,
                "none",
                64L << 20,
                "all",
                Duration.ofMinutes(5),
                Duration.ofMinutes(5),
                Map.of());
    }

    public ProducerSettings withClientId(String id) {
        return new ProducerSettings(
                brokers,
                id,
                batchBytes,
                lingerMs,
                compression,
                bufferBytes,
                acks,
                deliveryTimeout,
                maxBlock,
                kafkaSettings);
    }

    public ProducerSettings withKafkaSettings(Map<String, String> settings) {
        return new ProducerSettings(
                brokers,
                clientId,
                batchBytes,
                lingerMs,
                compression,
                bufferBytes,
                acks,
                deliveryTimeout,
                maxBlock,
                settings);
    }
}
