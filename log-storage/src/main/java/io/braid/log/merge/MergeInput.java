package io.braid.log.merge;

import io.braid.log.index.PartitionKey;
import java.io.IOException;

/**
 * The input batches of a merge, by ascending partition key and then by ascending offset. Used by one thread at a time;
 * blocks.
 */
interface MergeInput {
    /** Advances to the next partition. Returns false at the end. */
    boolean nextPartition() throws IOException;

    PartitionKey key();

    /** Returns the ordinal of the partition's segment before these batches, or -1. */
    int previousSegment();

    /** Advances to the current partition's next batch. Returns false at the end of the partition. */
    boolean nextBatch() throws IOException;

    SourceBatch batch();

    /** Returns the total size of the batches read. */
    long bytesRead();
}
