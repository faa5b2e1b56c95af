package io.braid.perf.measure;

import io.braid.client.ClientConfig;
import io.braid.client.network.ClientSecurity;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * The address and connection properties of a cluster. Immutable.
 *
 * @param bootstrap a comma-separated list of {@code host:port}
 */
public record Brokers(String bootstrap, ClientProperties properties) {
    public Brokers {
        Objects.requireNonNull(bootstrap, "bootstrap");
        Objects.requireNonNull(properties, "properties");
    }

    /** Returns a cluster without TLS or authentication, such as one that the tools start. */
    public static Brokers at(String bootstrap) {
        return new Brokers(bootstrap, ClientProperties.NONE);
    }

    /** Returns whether the connection uses neither TLS nor authentication. */
    public boolean plain() {
        return properties.security() == ClientSecurity.NONE;
    }

    /** Returns a new, mutable configuration for any kafka-clients client. */
    public Map<String, Object> forKafka() {
        Map<String, Object> settings = new HashMap<>(properties.forKafka());
        settings.put("bootstrap.servers", bootstrap);
        return settings;
    }

    /** Connects an admin client, which the caller must close. */
    public Admin admin() {
        return Admin.create(forKafka());
    }

    /** Creates a kafka-clients producer with the library's defaults, except for these settings. */
    public KafkaProducer<byte[], byte[]> producer(Map<String, ?> settings) {
        return new KafkaProducer<>(with(settings), new ByteArraySerializer(), new ByteArraySerializer());
    }

    /** Like {@link #producer}, for a consumer. */
    public KafkaConsumer<byte[], byte[]> consumer(Map<String, ?> settings) {
        return new KafkaConsumer<>(with(settings), new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    /** Like {@link #forKafka}, with further settings. */
    public Map<String, Object> with(Map<String, ?> settings) {
        Map<String, Object> all = forKafka();
        all.putAll(settings);
        return all;
    }

    /** Configures a Braid client, except for its bootstrap addresses. */
    public void applyTo(ClientConfig.Builder client) {
        properties.security().applyTo(client);
    }
}
