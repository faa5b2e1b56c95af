package io.braid.broker.coordinator;

import io.braid.protocol.message.MalformedException;
import io.braid.protocol.message.UnknownFormatException;

/**
 * One encoding of records as keys and values. Thread-safe.
 *
 * @param <R> the record type
 */
public interface RecordLayout<R> {
    byte[] key(R record);

    /** Returns the value, or null for a tombstone. */
    byte[] value(R record);

    /**
     * Reads a record written by {@link #key} and {@link #value}.
     *
     * @return null if the record is obsolete
     * @throws MalformedException if the bytes are not a valid record
     * @throws UnknownFormatException if a newer node wrote the record
     */
    R read(byte[] key, byte[] value);
}
