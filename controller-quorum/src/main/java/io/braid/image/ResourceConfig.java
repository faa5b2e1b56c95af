package io.braid.image;

import java.util.Objects;

/**
 * The configs set on one non-topic resource.
 *
 * @param type as in Kafka's {@code ConfigResource.Type}, for example 4 for a broker, 16 for client metrics or 32
 *     for a group
 * @param name the resource name, or "" for the cluster-wide broker default
 */
public record ResourceConfig(byte type, String name, Configs configs) {
    public ResourceConfig {
        Objects.requireNonNull(name);
        Objects.requireNonNull(configs);
    }
}
