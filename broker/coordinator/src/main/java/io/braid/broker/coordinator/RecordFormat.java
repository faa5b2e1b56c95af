package io.braid.broker.coordinator;

/**
 * Turns a coordinator's records into keys and values of its topic and back. What is written is what every broker of the cluster can read.
 * Thread-safe.
 *
 * @param <R> the records
 */
public interface RecordFormat<R> {
    /** The layout to write in now; asked for each record, as the cluster may be upgraded between two calls. */
    RecordLayout<R> layout();

    /**
     * Reads a record in whichever layout it was written.
     *
     * @param value null for a record that removes
     * @return null for a record that has lost its meaning
     * @throws io.braid.protocol.message.MalformedException the bytes are not a record
     * @throws io.braid.controller.UnknownFormatException a newer node wrote them
     */
    R read(byte[] key, byte[] value);

    /** Whether a record with that key would be written in another layout in a cluster that is upgraded. */
    default boolean wasOutdated(byte[] key) {
        return false;
    }

    /** Whether the cluster is upgraded as far as this code knows layouts. */
    default boolean writesNewest() {
        return true;
    }
}
