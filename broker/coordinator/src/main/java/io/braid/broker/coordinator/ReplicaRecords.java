package io.braid.broker.coordinator;

import java.io.IOException;
import java.nio.ByteBuffer;

/** The records of a partition on this broker, which may be a follower, at one moment. Immutable. */
public record ReplicaRecords(long logStartOffset, long highWatermark, long logEndOffset, Reader reader) {
    /** Reads the batches of that moment. */
    @FunctionalInterface
    public interface Reader {
        /**
         * Reads the batch that contains {@code offset}, and further batches up to {@code maxBytes} and
         * {@code endOffset}. Blocks.
         *
         * @throws IOException also if the log has changed too much since this object was created
         */
        ByteBuffer read(long offset, int maxBytes, long endOffset) throws IOException;
    }
}
