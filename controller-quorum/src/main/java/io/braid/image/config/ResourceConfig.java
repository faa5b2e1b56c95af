package io.braid.image.config;

import java.util.Objects;

/**
 * The configs set on one non-topic resource.
 *
 * @param type the number of a {@link ConfigResourceType}
 * @param name the resource name, or "" for the cluster-wide broker default
 */
public record ResourceConfig(byte type, String name, Configs configs) {
    public ResourceConfig {
        Objects.requireNonNull(name);
        Objects.requireNonNull(configs);
    }

    public boolean is(ConfigResourceType other) {
        return type == other.id();
    }
}
