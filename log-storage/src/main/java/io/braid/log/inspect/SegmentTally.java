package io.braid.log.inspect;

import io.braid.log.index.BatchLocation;
import io.braid.log.index.SegmentIndex;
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
    private final LogStarts starts;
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

    SegmentTally(LogStarts starts) {
        this.starts = starts;
    }

    /** Tallies the batches listed in an index file. */
    static SegmentTally of(SegmentIndex index, LogStarts starts) throws IOException {
        SegmentTally tally = new SegmentTally(starts);
        index.forEach(entry -> {
            for (int row = entry.firstRow(); row < entry.firstRow() + entry.batches(); row++) {
                BatchLocation batch = index.batch(row);
                tally.add(
                        entry.topicIdMsb(),
                        entry.topicIdLsb(),
                        entry.partition(),
                        batch.baseOffset(),
                        batch.lastOffset(),
                        batch.position(),
                        batch.sizeBytes(),
                        batch.leaderEpoch(),
                        batch.maxTimestamp());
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

    void onBatch(long idMsb, long idLsb, int partition, ByteBuffer batch, long position, boolean live) {
        int size = BatchHeader.sizeInBytes(batch, 0);
        partitions.findOrAdd(idMsb, idLsb, partition);
        records += BatchHeader.count(batch, 0);
        liveBytes += live ? size : 0;
        deadBytes += live ? 0 : size;
        add(
                idMsb,
                idLsb,
                partition,
                BatchHeader.baseOffset(batch, 0),
                BatchHeader.lastOffset(batch, 0),
                position,
                size,
                BatchHeader.leaderEpoch(batch, 0),
                BatchHeader.newestTimestamp(batch, 0));
    }

    private void add(long idMsb, long idLsb, int partition, long... fields) {
        batches++;
        if (!starts.has(idMsb, idLsb, partition)) {
            return;
        }
        long hash = mix(mix(mix(0, idMsb), idLsb), partition);
        for (long field : fields) {
            hash = mix(hash, field);
        }
        digest += hash;
        indexable++;
    }

    private static long mix(long hash, long field) {
        long mixed = (hash ^ field) * 0x9E3779B97F4A7C15L;
        return mixed ^ (mixed >>> 29);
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
