package io.braid.client.producer;

import java.util.List;
import java.util.Optional;

/**
 * The result of a successful {@linkplain Producer#sendAtomically(String, List) atomic append}.
 *
 * @param duplicate whether an earlier attempt with the id has stored the records
 * @param keys one for each change, in order
 */
public record AtomicAppendResult(boolean duplicate, List<Key> keys) {
    public AtomicAppendResult {
        keys = List.copyOf(keys);
    }

    /**
     * The result of one change.
     *
     * @param version the key's version after the append; empty if only a read can establish it
     * @param records the location of each record, in order
     */
    public record Key(Optional<String> version, List<RecordMetadata> records) {
        public Key {
            records = List.copyOf(records);
        }
    }
}
