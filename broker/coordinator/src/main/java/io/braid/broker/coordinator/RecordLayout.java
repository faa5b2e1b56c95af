package io.braid.broker.coordinator;

import io.braid.controller.UnknownFormatException;
import io.braid.protocol.message.MalformedException;

/**
 * How records are laid out in the keys and values of a topic. Thread-safe.
 *
 * @param <R> the records
 */
public interface RecordLayout<R> {
    byte[] key(R record);

    /** Null for a record that removes what its key names. */
    byte[] value(R record);

    /**
     * Reads what {@link #key} and {@link #value} wrote.
     *
     * @return null for a record that has lost its meaning
     * @throws MalformedException the bytes are not a record
     * @throws UnknownFormatException a newer node wrote them
     */
    R read(byte[] key, byte[] value);
}
