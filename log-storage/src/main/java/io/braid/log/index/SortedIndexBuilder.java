package io.braid.log.index;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** Builds the index of a sorted segment. Owned by one thread; writing blocks and ends its use. */
public interface SortedIndexBuilder {
    /**
     * Creates an empty builder.
     *
     * @param segment the first ordinal that the segment covers
     * @param previous queried at the first batch of each partition
     * @param packed whether to use the format of {@code metadata.version} 10
     */
    static SortedIndexBuilder of(int segment, SegmentIndexBuilder.PreviousSegment previous, boolean packed) {
        return packed ? new PackedIndexBuilder(segment, previous) : new SegmentIndexBuilder(segment, previous);
    }

    /** Names the older segments before the first batch, which may save a pass. Writing must name the same ones. */
    default void linkTo(SegmentIndexes older) {}

    /** Adds a batch. Batches must be added in order of partition key and offset. */
    void add(
            long idMsb,
            long idLsb,
            int partition,
            long baseOffset,
            int lastOffsetDelta,
            long position,
            int size,
            int leaderEpoch,
            long maxTimestamp,
            long lsn)
            throws IOException;

    /** Writes the index file like {@link SegmentIndexWriter#write} and returns its size in bytes. */
    long write(Path file, SegmentInfo info, SegmentIndexes older) throws IOException;

    /** Writes the index into a file at the given position, without an fsync, and returns its size in bytes. */
    long write(FileChannel into, long at, SegmentInfo info, SegmentIndexes older) throws IOException;
}
