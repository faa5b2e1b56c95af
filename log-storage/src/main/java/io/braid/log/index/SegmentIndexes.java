package io.braid.log.index;

import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.util.Optional;

/** Finds the index file of a sealed segment. Must be safe for every thread that performs lookups. */
public interface SegmentIndexes {
    /** Returns the open index of the segment or of its rewritten replacement, or empty if it was deleted. */
    Optional<SegmentIndex> find(int segment) throws IOException;

    /**
     * Resolves a link to a segment that does not hold the partition. If the archive has replaced that segment, returns
     * the archived ordinal. If it lost batches, returns the newest
     * older segment that holds the partition. Otherwise returns -1, because the partition starts after that segment.
     * Blocks.
     */
    default int previousBeforeLost(int segment, PartitionKey key) throws IOException {
        return -1;
    }

    /** Returns whether a segment has lost batches that no operator has given up. */
    default boolean mayReturn(int segment) {
        return false;
    }

    /** Returns the compacted segments as of the same moment as these indexes. */
    default CompactedSegments compacted() {
        return CompactedSegments.NONE;
    }
}
