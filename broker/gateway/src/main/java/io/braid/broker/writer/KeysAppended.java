package io.braid.broker.writer;

import io.braid.broker.data.WriteResult;
import io.braid.protocol.keys.KeyVersion;
import java.util.Map;
import java.util.Optional;

/**
 * The result of an atomic append. Both maps are by the index of the key in the request, and at least one is empty.
 *
 * @param conflicts the keys whose conditions failed. The current version is unknown if the topic has changed
 */
public record KeysAppended(Map<Integer, Stored> stored, Map<Integer, Optional<KeyVersion>> conflicts) {
    /**
     * The records of one key.
     *
     * @param batch the result of the batch that has them
     */
    public record Stored(int partition, long baseOffset, WriteResult batch) {}

    /** Returns whether an earlier attempt has stored the records. */
    public boolean isDuplicate() {
        return stored.values().stream()
                .anyMatch(one -> one.batch().originalTimestampMs().isPresent());
    }
}
