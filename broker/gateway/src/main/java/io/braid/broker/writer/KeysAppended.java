package io.braid.broker.writer;

import io.braid.broker.data.WriteResult;
import io.braid.protocol.keys.KeyPlacement;
import io.braid.protocol.keys.KeyVersion;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.record.internal.SimpleRecord;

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
    public record Stored(int partition, long baseOffset, WriteResult batch) {
        /**
         * Returns the key's new version. Unless a key is only in its home, only a read or a conditional append can establish it.
         *
         * @param hasTimestamps whether the client has given the records' timestamps, which a retry then repeats
         */
        public Optional<KeyVersion> version(KeyWrite key, boolean hasTimestamps) {
            KeyPlacement placement = key.topic().keyPlacement();
            int last = key.records().size() - 1;
            return (key.isConditional() || placement.isHomeComplete()) && partition == placement.home(key.key())
                    ? Optional.of(new KeyVersion(
                            key.topic().id(),
                            placement.fingerprint(),
                            baseOffset + last,
                            timestampMs(key.records().get(last), hasTimestamps)))
                    : Optional.empty();
        }

        /** Returns the timestamp with which a record was stored. */
        public long timestampMs(SimpleRecord record, boolean hasTimestamps) {
            if (batch.logAppendTimeMs() >= 0) {
                return batch.originalTimestampMs().orElse(batch.logAppendTimeMs());
            }
            return hasTimestamps
                    ? record.timestamp()
                    : batch.originalTimestampMs().orElse(record.timestamp());
        }
    }

    /** Returns whether an earlier attempt has stored the records. */
    public boolean isDuplicate() {
        return stored.values().stream()
                .anyMatch(one -> one.batch().originalTimestampMs().isPresent());
    }
}
