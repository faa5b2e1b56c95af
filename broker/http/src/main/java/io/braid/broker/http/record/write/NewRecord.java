package io.braid.broker.http.record.write;

import io.braid.protocol.keys.KeyPlacement;
import java.nio.ByteBuffer;
import java.util.OptionalInt;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/**
 * A record to be produced. Immutable.
 *
 * @param partition empty if the partition is chosen by key, or randomly without a key
 */
public record NewRecord(OptionalInt partition, SimpleRecord record) {
    /** The estimated overhead of a record or header in a batch. */
    private static final int OVERHEAD = 32;

    public NewRecord withKey(byte[] key) {
        return new NewRecord(
                partition,
                new SimpleRecord(record.timestamp(), ByteBuffer.wrap(key), record.value(), record.headers()));
    }

    /** Estimates the heap that the record and its part of the response need. */
    public long heldBytes() {
        return sizeBytes() + 300L + 100L * record.headers().length;
    }

    /** Estimates the size of the record in a produce request. */
    int sizeBytes() {
        int bytes = OVERHEAD + (record.key() == null ? 0 : record.key().remaining());
        bytes += record.value() == null ? 0 : record.value().remaining();
        for (Header header : record.headers()) {
            bytes += OVERHEAD + header.key().length() + (header.value() == null ? 0 : header.value().length);
        }
        return bytes;
    }

    /** Chooses the named partition, the key's home, or else the partition that Kafka's producer would. */
    int partitionIn(KeyPlacement placement, int withoutKey) {
        if (partition.isPresent() || record.key() == null) {
            return partition.orElse(withoutKey);
        }
        return placement.partitionOf(Utils.toArray(record.key()));
    }
}
