package io.braid.log.inspect;

import io.braid.log.index.BatchRow;
import io.braid.log.index.SegmentIndex;
import io.braid.log.table.PartitionKey;
import io.braid.log.table.PartitionTable;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Counts a segment's contents and computes a digest of its batches, so that the segment can be compared with its index.
 * The digest omits deleted partitions, because an index written after the deletion omits them too. Used by one thread.
 */
final class SegmentTally {
    private final PartitionTable partitions = new PartitionTable();
    private final InspectedLogStarts starts;
    private long firstLsn = -1;
    private long endLsn = -1;
    private long records;
    private long liveBytes;
    private long deadBytes;
    private long batches;
    private long digest;
    private long indexable;
    long entries;
    int problems;

    SegmentTally(InspectedLogStarts starts) {
        this.starts = starts;
    }

    /** Tallies the batches listed in an index file. */
    static SegmentTally of(SegmentIndex index, InspectedLogStarts starts) throws IOException {
        SegmentTally tally = new SegmentTally(starts);
        index.forEach(entry -> {
            for (int row = entry.firstRow(); row < entry.firstRow() + entry.batches(); row++) {
                tally.add(entry.key(), index.row(row));
            }
            return true;
        });
        return tally;
    }

    /** Counts a batch entry of a sorted segment. {@code lsn} is -1 if unknown. */
    void onBatchEntry(long lsn) {
        if (lsn < 0) {
            entries++;
        } else {
            onEntry(lsn, lsn + 1);
        }
    }

    void onEntry(long lsn, long nextLsn) {
        entries++;
        firstLsn = firstLsn < 0 ? lsn : Math.min(firstLsn, lsn);
        endLsn = Math.max(endLsn, nextLsn);
    }

    void onBatch(PartitionKey key, ByteBuffer batch, long position, boolean live) {
        int size = BatchHeader.sizeInBytes(batch, 0);
        partitions.findOrAdd(key.idMsb(), key.idLsb(), key.partition());
        records += BatchHeader.count(batch, 0);
        liveBytes += live ? size : 0;
        deadBytes += live ? 0 : size;
        add(key, BatchRow.of(batch, 0, position, size, -1));
    }

    private void add(PartitionKey key, BatchRow batch) {
        batches++;
        if (starts.of(key) == null) { // The topic was deleted.
            return;
        }
        long hash = mix(0, key.idMsb(), key.idLsb(), key.partition(), batch.baseOffset(), batch.lastOffsetDelta());
        digest += mix(hash, batch.position(), batch.sizeBytes(), batch.leaderEpoch(), batch.maxTimestamp());
        indexable++;
    }

    private static long mix(long seed, long... fields) {
        long hash = seed;
        for (long field : fields) {
            long mixed = (hash ^ field) * 0x9E3779B97F4A7C15L;
            hash = mixed ^ (mixed >>> 29);
        }
        return hash;
    }

    long endLsn() {
        return endLsn;
    }

    /** Returns the number of batches of existing partitions, all of which the index must list. */
    long indexable() {
        return indexable;
    }

    boolean hasSameBatches(SegmentTally other) {
        return indexable == other.indexable && digest == other.digest;
    }

    /** Returns whether the segment holds a batch that is still readable. */
    boolean isLive() {
        return liveBytes > 0;
    }

    InspectedSegment segment(SegmentPath segment, long fileBytes) {
        return new InspectedSegment(
                segment.path(),
                segment.state(),
                segment.ordinal(),
                firstLsn,
                endLsn,
                fileBytes,
                entries,
                batches,
                records,
                partitions.size(),
                liveBytes,
                deadBytes,
                problems);
    }
}
