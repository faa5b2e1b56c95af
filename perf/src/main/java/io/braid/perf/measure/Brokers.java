package io.braid.perf.measure;

import io.braid.client.ClientConfig;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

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
        return properties.plain();
    }

    /** Returns a new, mutable configuration for any kafka-clients client. */
    public Map<String, Object> forKafka() {
        Map<String, Object> settings = new HashMap<>(properties.forKafka());
        settings.put("bootstrap.servers", bootstrap);
        return settings;
    }

    /** Configures a Braid client, except for its bootstrap addresses. */
    public void applyTo(ClientConfig.Builder client) {
        properties.applyTo(client);
    }
}
