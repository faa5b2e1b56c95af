package io.braid.log.retention;

import io.braid.log.index.SegmentIndex;
import io.braid.log.rows.RowCursor;
import io.braid.log.segment.Segment;
import io.braid.log.table.PartitionTableSnapshot;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/**
 * Caches, for each partition, the timestamp that must expire before its log start offset can advance. Until then, a
 * retention scan skips the partition and saves several reads of index files. Uses 8 bytes per row of the partition
 * table. Used by one scan at a time.
 */
public final class OldestRecords {
    private static final long MIX = 0x9e3779b97f4a7c15L;
    private static final long MAX_SECONDS = (1L << 32) - 1;

    /** {@code survey} stops after this many index entries per partition, when single lookups become cheaper. */
    private static final int SURVEYED_ENTRIES = 16;
    /**
     * Stands in for the segment settings in the hash of a timestamp that is valid under all settings. This is true of a
     * partition's first batch: until it expires, {@code retention.ms} cannot advance the log start offset.
     */
    private static final long ANY_SETTINGS = -1;

    /**
     * One cache entry per row of the partition table, or 0 if unknown. The high half holds the time in seconds, rounded
     * down, and the low half holds the result of {@link #hash}.
     */
    private long[] rows = new long[0];

    private boolean surveyed;

    /**
     * On the first call, fills the cache by reading the indexes of sealed segments sequentially, which is several times
     * cheaper than looking up each partition. Blocks.
     *
     * @param segments the segments, oldest first
     */
    void survey(PartitionTableSnapshot partitions, List<Segment> segments) {
        if (surveyed) {
            return;
        }
        surveyed = true;
        long entriesLeft = (long) SURVEYED_ENTRIES * partitions.size();
        for (Segment segment : segments) {
            try {
                if (entriesLeft > 0 && segment.isSealed()) {
                    entriesLeft -= segment.index().partitions();
                    survey(partitions, segment.index());
                }
            } catch (IOException e) {
                // The index is missing or corrupt. The individual lookups will report the problem.
            }
        }
    }

    private void survey(PartitionTableSnapshot partitions, SegmentIndex index) throws IOException {
        RowCursor batches = new RowCursor();
        index.forEach(entry -> {
            int row = partitions.find(entry.topicIdMsb(), entry.topicIdLsb(), entry.partition());
            if (row >= 0 && partitions.logStartOffset(row) == entry.firstOffset()) {
                long timestampMs = index.batch(batches, entry.firstRow()).maxTimestamp();
                put(row, hash(partitions, row, entry.firstOffset(), ANY_SETTINGS), timestampMs);
            }
            return true;
        });
    }

    /** Returns the cached timestamp for a log start offset, in ms and rounded down to a second; 0 if there is none. */
    long timestampMs(PartitionTableSnapshot partitions, int row, long logStartOffset, Retention retention) {
        boolean known = row < rows.length
                && ((int) rows[row] == hash(partitions, row, logStartOffset, settings(retention))
                        || (int) rows[row] == hash(partitions, row, logStartOffset, ANY_SETTINGS));
        return known ? (rows[row] >>> 32) * 1000 : 0;
    }

    /** Caches the result of a lookup. It applies once the partition has the resulting log start offset. */
    void found(PartitionTableSnapshot partitions, int row, Retention retention, RetentionRule.Expiry expiry) {
        put(row, hash(partitions, row, expiry.logStartOffset(), settings(retention)), expiry.timestampMs());
    }

    private void put(int row, int hash, long timestampMs) {
        if (row >= rows.length) {
            rows = Arrays.copyOf(rows, Math.max(row + 1, rows.length + rows.length / 4));
        }
        long seconds = Math.max(0, Math.min(MAX_SECONDS, timestampMs / 1000));
        rows[row] = (seconds << 32) | Integer.toUnsignedLong(hash);
    }

    private static long settings(Retention retention) {
        return retention.segmentMs() * MIX + retention.segmentBytes();
    }

    /**
     * Hashes the inputs of a cached timestamp. A mismatch shows that the cache entry is stale: the table row now
     * belongs to another partition, the log start offset has advanced, or the settings have changed.
     */
    private static int hash(PartitionTableSnapshot partitions, int row, long logStartOffset, long settings) {
        long hash = partitions.topicIdMsb(row) * 31 + partitions.topicIdLsb(row);
        hash = hash * 31 + partitions.partition(row);
        hash = (hash * 31 + logStartOffset) * MIX;
        return (int) (((hash + settings) * MIX) >>> 32);
    }
}
