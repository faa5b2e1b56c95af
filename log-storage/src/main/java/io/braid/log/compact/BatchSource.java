package io.braid.log.compact;

import java.io.IOException;
import java.nio.ByteBuffer;

/** The batches of one partition in offset order. Used by one thread; blocks. */
public interface BatchSource {
    /** Receives batches. */
    interface Visitor {
        /**
         * Visits one batch.
         *
         * @param batch the batch between position and limit; its CRC has been verified, and it is valid only during
         *     the call
         * @return false to stop
         */
        boolean visit(ByteBuffer batch) throws IOException;
    }

    /** Visits the batches that end at or after {@code fromOffset} and start before {@code endOffset}. */
    void forEach(long fromOffset, long endOffset, Visitor visitor) throws IOException;
}
