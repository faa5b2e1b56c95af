package io.braid.perf.measure.load;

import io.braid.perf.measure.Brokers;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * The settings of a producer of either library, with the keys of kafka-clients. Braid's producer uses only the keys that
 * have a default here, and lingers only while another request is in flight. Immutable.
 */
public record ProducerSettings(Brokers brokers, Map<String, String> values) {
    public static ProducerSettings of(Brokers brokers) {
        return new ProducerSettings(brokers, Map.of())
                .with("client.id", "braid-perf")
                .with("batch.size", 128 << 10)
                .with("linger.ms", 5)
                .with("compression.type", "none")
                .with("buffer.memory", 64 << 20)
                .withTimeouts(Duration.ofMinutes(5));
    }

    public ProducerSettings with(String key, Object value) {
        return with(Map.of(key, value.toString()));
    }

    public ProducerSettings with(Map<String, String> overrides) {
        Map<String, String> all = new HashMap<>(values);
        all.putAll(overrides);
        return new ProducerSettings(brokers, Map.copyOf(all));
    }

    /** Limits both the delivery of a record and the wait for memory or metadata. */
    public ProducerSettings withTimeouts(Duration timeout) {
        return with("delivery.timeout.ms", timeout.toMillis()).with("max.block.ms", timeout.toMillis());
    }

    /**
     * Sends with a temporary producer, and waits for the acknowledgments.
     *
     * @param problem the message of the KafkaException if a send fails
     */
    public void send(ClientKind client, String problem, BiConsumer<LoadProducer, SendFailures> sends) {
        SendFailures failures = new SendFailures();
        try (LoadProducer producer = client.producer(this)) {
            sends.accept(producer, failures);
            producer.flush();
        }
        failures.throwIfAny(problem);
    }

    long number(String key) {
        return Long.parseLong(values.get(key));
    }
}
