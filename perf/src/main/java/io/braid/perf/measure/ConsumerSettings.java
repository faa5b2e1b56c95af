package io.braid.perf.measure;

import java.util.Map;
import java.util.Objects;

/**
 * The settings of a consumer. Immutable.
 *
 * @param kafkaSettings overrides for kafka-clients; must be empty for Braid's consumer
 */
public record ConsumerSettings(Brokers brokers, String clientId, Map<String, String> kafkaSettings) {
    public ConsumerSettings {
        Objects.requireNonNull(brokers, "brokers");
        kafkaSettings = Map.copyOf(kafkaSettings);
    }

    /** Returns the libraries' default settings. */
    public static ConsumerSettings of(Brokers brokers) {
        return new ConsumerSettings(brokers, "braid-perf", Map.of());
    }
}
