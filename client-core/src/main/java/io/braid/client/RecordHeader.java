package io.braid.client;

import java.util.Objects;

/**
 * A key-value pair attached to a record.
 *
 * @param value the value, which may be null
 */
@SuppressWarnings("ArrayRecordComponent") // never compared for equality
public record RecordHeader(String key, byte[] value) {
    public RecordHeader {
        Objects.requireNonNull(key, "key");
    }
}
