package io.braid.log.index;

import java.io.IOException;
import java.util.Optional;

/** Finds the index file of a sealed segment. Must be safe for the threads that use the lookups. */
public interface SegmentIndexes {
    /**
     * Returns the open index of the segment or of the rewritten segment that replaced it, or empty if the segment was
     * deleted.
     */
    Optional<SegmentIndex> find(int segment) throws IOException;

    /**
     * Resolves a link to a segment that does not hold the partition. If that segment lost batches, returns the newest
     * older segment that holds the partition. Otherwise returns -1, because the partition starts after that segment.
     * Blocks.
     */
    default int previousBeforeLost(int segment, PartitionKey key) throws IOException {
        return -1;
    }

    /** Returns the matching snapshot of compacted segments. */
    default CompactedSegments compacted() {
        return CompactedSegments.NONE;
    }
}
