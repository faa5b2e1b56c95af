package io.braid.log.index;

import io.braid.log.rows.RowFileWriter;
import java.io.IOException;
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
    void add(PartitionKey key, BatchRow batch) throws IOException;

    /** Writes the index file like {@link SegmentIndexWriter#write} and returns its size in bytes. */
    default long write(Path file, SegmentInfo info, SegmentIndexes older) throws IOException {
        return write(RowFileWriter.Target.of(file), info, older);
    }

    /** Writes the index and returns its size in bytes. */
    long write(RowFileWriter.Target target, SegmentInfo info, SegmentIndexes older) throws IOException;
}
