package io.braid.broker.http.record;

import java.util.OptionalInt;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * A record as somebody wants to have it written. Immutable.
 *
 * @param partition empty when the key decides, or chance
 */
record NewRecord(OptionalInt partition, SimpleRecord record) {
    /** What a record takes in a batch, beside its texts. */
    private static final int OVERHEAD = 32;

    /** Estimates the heap that the record and its part of the response need. */
    long heldBytes() {
        return sizeBytes() + 300L + 100L * record.headers().length;
    }

    /** What it takes in a request, about. */
    int sizeBytes() {
        int bytes = OVERHEAD + (record.key() == null ? 0 : record.key().remaining());
        bytes += record.value() == null ? 0 : record.value().remaining();
        for (Header header : record.headers()) {
            bytes += OVERHEAD + header.key().length() + (header.value() == null ? 0 : header.value().length);
        }
        return bytes;
    }
}
