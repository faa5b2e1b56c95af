package io.braid.broker.schema.remote;

import java.net.URI;
import java.time.Duration;
import java.util.List;

/**
 * The connection settings of a schema registry.
 *
 * @param urls the base URLs of the registry's instances; at least one
 * @param userInfo {@code USER:PASSWORD} for basic authentication, or empty
 * @param timeout the time allowed to fetch one schema with its references
 */
public record RegistryConfig(List<URI> urls, String userInfo, Duration timeout) {
    public RegistryConfig {
        urls = List.copyOf(urls);
        if (urls.isEmpty()) {
            throw new IllegalArgumentException("a schema registry needs a URL");
        }
    }

    /** Omits the credentials. */
    @Override
    public String toString() {
        return urls.toString();
    }
}
