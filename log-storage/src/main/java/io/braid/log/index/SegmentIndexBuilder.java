package io.braid.log.index;

import io.braid.log.table.PartitionKey;
import io.braid.log.table.PartitionTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Builds an index with fixed-size rows from the scanned entries of an unsorted segment, to replace a lost one. Owned by one thread. */
public final class SegmentIndexBuilder {
    /** Finds a partition's newest segment before the one being indexed, or returns -1. */
    public interface PreviousSegment {
        int of(PartitionKey key) throws IOException;
    }

    private final PartitionTable partitions = new PartitionTable();
    private final ActiveIndex index;
    private final PreviousSegment previous;

    /**
     * Creates an empty builder.
     *
     * @param segment the ordinal; for a merged segment, the first ordinal that it covers
     */
    public SegmentIndexBuilder(int segment, PreviousSegment previous) {
        this.index = new ActiveIndex(segment);
        this.previous = previous;
    }

    /** Adds a batch. Each partition's batches must be added in offset order. */
    public void add(PartitionKey key, BatchRow batch) throws IOException {
        int row = partitions.find(key.idMsb(), key.idLsb(), key.partition());
        if (row < 0) {
            row = partitions.findOrAdd(key.idMsb(), key.idLsb(), key.partition());
            partitions.setNewest(row, previous.of(key), -1);
        }
        index.add(
                partitions,
                row,
                batch.baseOffset(),
                batch.lastOffsetDelta(),
                batch.position(),
                batch.sizeBytes(),
                batch.leaderEpoch(),
                batch.maxTimestamp());
    }

    /** See {@link ActiveIndex#mark}. */
    public void mark(long lsn, long framePosition) {
        index.mark(lsn, framePosition);
    }

    /** Writes the index file like {@link SegmentIndexWriter#write} and returns its size in bytes. */
    public long write(Path file, SegmentInfo info, SegmentIndexes older) throws IOException {
        return SegmentIndexWriter.write(file, info, partitions.snapshot(), index.view(), older, false);
    }

    /**
     * Returns a finder that searches the segments {@code below - 1, ..., oldest} in turn. It is slow and meant for
     * rebuilding a lost index.
     */
    public static PreviousSegment searching(SegmentIndexes older, int oldest, int below) {
        return key -> {
            for (int segment = below - 1; segment >= oldest; segment--) {
                Optional<SegmentIndex> index = older.find(segment);
                if (index.isPresent() && index.get().find(key).isPresent()) {
                    return segment;
                }
            }
            return -1;
        };
    }
}
