package io.braid.client.producer;

import java.util.Optional;
import org.apache.kafka.common.errors.ApiException;

/**
 * Indicates that a {@linkplain Producer#sendIfVersionIs(String, ProducerRecord) conditional append to a key} failed,
 * because the key is not at the expected version. Nothing was appended. Read the key again, and then decide again.
 */
public final class KeyConflictException extends ApiException {
    private static final long serialVersionUID = 1L;

    private final String currentVersion;

    KeyConflictException(String message, Optional<String> currentVersion) {
        super(message);
        this.currentVersion = currentVersion.orElse(null);
    }

    /**
     * Returns the key's version at the time of the conflict. It is empty if the expected version is from another topic
     * of the same name, or from before a change of the partition count or {@code key.partitioner}.
     */
    public Optional<String> currentVersion() {
        return Optional.ofNullable(currentVersion);
    }
}
