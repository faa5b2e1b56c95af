package io.braid.image.link;

import java.util.Objects;

/**
 * The cluster that a link copies from.
 *
 * @param bootstrapServers comma-separated {@code HOST:PORT} pairs
 * @param clusterId the id that the source reported when the link was created; it never changes
 */
public record MirrorSource(String bootstrapServers, SecretSettings settings, String clusterId) {
    public MirrorSource {
        Objects.requireNonNull(bootstrapServers);
        Objects.requireNonNull(settings);
        Objects.requireNonNull(clusterId);
    }
}
