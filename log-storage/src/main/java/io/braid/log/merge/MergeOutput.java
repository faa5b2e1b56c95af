package io.braid.log.merge;

import io.braid.log.index.PartitionKey;
import java.io.IOException;

/** Receives the batches that survive a merge, in input order. Used by one thread at a time; blocks. */
interface MergeOutput {
    /** Starts a partition. See {@link MergeInput} for {@code previousSegment}. */
    void begin(PartitionKey partition, int previousSegment) throws IOException;

    /** Adds a batch, which is valid only during the call. */
    void add(SourceBatch batch) throws IOException;
}
