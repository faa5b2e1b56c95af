package io.braid.perf.measure.load;

import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.Named;
import java.util.Map;

/** The client library that generates the load. */
public enum ClientKind implements Named {
    /** kafka-clients, the Java library of Apache Kafka. */
    KAFKA,
    /** Braid's client library. */
    BRAID;

    /**
     * Returns the library with the given name.
     *
     * @throws IllegalArgumentException if the name is unknown
     */
    public static ClientKind parse(String name) {
        for (ClientKind kind : values()) {
            if (kind.text().equals(name)) {
                return kind;
            }
        }
        throw new IllegalArgumentException("the client must be kafka or braid, not '" + name + "'");
    }

    /**
     * Creates a producer.
     *
     * @throws IllegalArgumentException if the library does not support a setting
     */
    public LoadProducer producer(ProducerSettings settings) {
        return this == KAFKA
                ? new KafkaLoadProducer(settings.brokers().producer(settings.values()))
                : BraidLoadProducer.of(settings);
    }

    /**
     * Creates a consumer.
     *
     * @throws IllegalArgumentException if the library does not support a setting
     */
    public LoadConsumer consumer(Brokers brokers, Map<String, String> overrides) {
        return this == KAFKA ? KafkaLoadConsumer.of(brokers, overrides) : BraidLoadConsumer.of(brokers, overrides);
    }
}
