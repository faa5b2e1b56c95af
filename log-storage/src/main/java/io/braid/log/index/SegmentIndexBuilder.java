package io.braid.log.index;

import io.braid.log.rows.RowFileWriter;
import io.braid.log.table.PartitionTable;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;

/**
 * Builds an index with fixed-size rows without the shard's tables, either for a sorted segment or to replace a lost index from scanned
 * entries. Owned by one thread.
 */
public final class SegmentIndexBuilder implements SortedIndexBuilder {
    /** Finds a partition's newest segment before the one being indexed, or returns -1. */
    public interface PreviousSegment {
        int of(PartitionKey key) throws IOException;
    }

    private final PartitionTable partitions = new PartitionTable();
    private final ActiveIndex index;
    private final PreviousSegment previous;
    /** The LSN of each batch, by row. Empty unless batches are added with their LSNs. */
    private long[] lsns = new long[0];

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
    public void addWithoutLsn(PartitionKey key, BatchRow batch) throws IOException {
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

    @Override
    public void add(PartitionKey key, BatchRow batch) throws IOException {
        int row = index.rows();
        if (row >= lsns.length) {
            lsns = Arrays.copyOf(lsns, Math.max(64, 2 * row));
        }
        lsns[row] = batch.lsn();
        addWithoutLsn(key, batch);
    }

    /** See {@link ActiveIndex#mark}. */
    public void mark(long lsn, long framePosition) {
        index.mark(lsn, framePosition);
    }

    @Override
    public long write(RowFileWriter.Target target, SegmentInfo info, SegmentIndexes older) throws IOException {
        SegmentKeys keys = new SegmentKeys(partitions.snapshot(), index.view());
        return SegmentIndexWriter.of(info, keys, index.view(), lsns, older).writeFixed(target);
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
