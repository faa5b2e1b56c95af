package io.braid.log.index;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * A snapshot of a shard's compacted segments. A partition's batches in these segments replace all of its batches up to
 * their last offset; its batches below that offset in other segments are dead. Implementations must be safe for all
 * threads that perform lookups.
 */
public interface CompactedSegments extends SegmentIndexes {
    /**
     * A run of a partition's compacted batches.
     *
     * @param newestSegment the ordinal of the compacted segment that holds the last batch
     * @param endOffset the exclusive end offset
     */
    record Run(int newestSegment, long endOffset) {}

    /** The instance for a shard that is never compacted. */
    CompactedSegments NONE = new CompactedSegments() {
        @Override
        public List<Run> runs(long idMsb, long idLsb, int partition) {
            return List.of();
        }

        @Override
        public void verify() {}

        @Override
        public Optional<SegmentIndex> find(int segment) {
            return Optional.empty();
        }
    };

    /**
     * Returns the runs of a partition's compacted batches by ascending end offset, or an empty list. Each run is valid
     * from the end offset of the previous one. Blocks.
     */
    List<Run> runs(long idMsb, long idLsb, int partition) throws IOException;

    /**
     * Verifies that no compaction has finished since the snapshot, because it may have deleted segments that a lookup
     * did not find.
     *
     * @throws IOException if the caller must take a new view
     */
    void verify() throws IOException;
}
