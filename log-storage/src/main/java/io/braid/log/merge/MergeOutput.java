package io.braid.log.merge;

import io.braid.log.index.PartitionKey;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Receives the batches that survive a merge, in input order. Used by one thread at a time; blocks. */
interface MergeOutput {
    /** Starts a partition. See {@link MergeInput} for {@code previousSegment}. */
    void begin(PartitionKey partition, int previousSegment) throws IOException;

    /**
     * Adds a batch.
     *
     * @param lsn the LSN of its entry, or -1 if unknown
     * @param batch the batch between position and limit; valid only during the call
     */
    void add(long lsn, ByteBuffer batch) throws IOException;
}
