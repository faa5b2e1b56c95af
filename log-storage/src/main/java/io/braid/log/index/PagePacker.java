package io.braid.log.index;

import io.braid.log.rows.PackedTable;
import io.braid.log.table.PartitionKey;
import java.util.ArrayList;
import java.util.List;

/**
 * Packs the batches of a segment, in the order of their partitions, into {@link PackedPage}s on the heap. Owned by one
 * thread.
 */
final class PagePacker {
    /** Limits a page whose rows need almost no bits. */
    private static final int MAX_ROWS = 4096;

    private final int segment;
    private final List<byte[]> pages = new ArrayList<>();
    private final PackedTable.Builder batches = new PackedTable.Builder(PackedPage.BATCHES);
    private final PackedTable.Builder entries = new PackedTable.Builder(PackedPage.ENTRIES);
    private final PackedTable.Builder topics = new PackedTable.Builder(PackedPage.TOPICS);

    // The totals of the completed pages.
    private int packedBatches;
    private int packedEntries;

    private PartitionKey lastKey;

    // The current partition. Its newest batch is held back, because the last batch shares a page with the entry.
    private BatchRow newest;

    private TimeRange times = TimeRange.EMPTY;
    private long firstOffset;
    private int count;
    private long bytes;

    /** @param segment the first ordinal of the indexed segment */
    PagePacker(int segment) {
        this.segment = segment;
    }

    /** Adds the next batch of the current partition, or the first batch of a partition after {@link #endPartition}. */
    void add(BatchRow batch) {
        times = times.with(batch.maxTimestamp());
        if (newest == null) {
            firstOffset = batch.baseOffset();
            count = 0;
            bytes = 0;
            newest = batch;
        } else {
            pack(null);
            newest = batch.after(newest);
        }
        count++;
        bytes += batch.sizeBytes();
    }

    /** Assigns the batches added since the last call to a partition, whose key must be above all earlier keys. */
    void endPartition(PartitionKey key, SegmentLinks.Links links) {
        if (lastKey != null && lastKey.compareTo(key) >= 0) {
            throw new IllegalArgumentException(key + " follows " + lastKey);
        }
        pack(new DirectoryEntry(
                key.idMsb(),
                key.idLsb(),
                key.partition(),
                firstOffset,
                newest.lastOffset(),
                batches() + 1 - count,
                count,
                bytes,
                newest.runningMaxTimestamp(),
                Math.max(newest.runningMaxTimestamp(), links.runningMaxTimestamp()),
                newest.leaderEpoch(),
                links.previousSegment(),
                links.jumpSegment(),
                links.jumpRank()));
        lastKey = key;
        newest = null;
    }

    /** Adds the newest batch and the entry, if any, to the current page, or to a new page if they do not fit. */
    private void pack(DirectoryEntry entry) {
        int batchesBefore = batches.rows();
        int entriesBefore = entries.rows();
        int topicsBefore = topics.rows();
        addToPage(entry);
        int endBit = PackedPage.FIRST_BIT + batches.bits() + entries.bits() + topics.bits();
        if (endBit > PackedTable.END_BIT || batches.rows() > MAX_ROWS) {
            batches.truncate(batchesBefore);
            entries.truncate(entriesBefore);
            topics.truncate(topicsBefore);
            endPage();
            addToPage(entry);
        }
    }

    private void addToPage(DirectoryEntry entry) {
        PackedPage.addBatch(batches, newest);
        if (entry != null) {
            if (topics.rows() == 0 || lastKey.idMsb() != entry.topicIdMsb() || lastKey.idLsb() != entry.topicIdLsb()) {
                topics.add(entry.topicIdMsb(), entry.topicIdLsb());
            }
            PackedPage.addEntry(entries, entry, topics.rows() - 1, batches.rows() - 1, newest, segment);
        }
    }

    private void endPage() {
        byte[] page = PackedPage.create(packedBatches, packedEntries);
        packedBatches += batches.rows();
        packedEntries += entries.rows();
        topics.moveTo(page, entries.moveTo(page, batches.moveTo(page, PackedPage.FIRST_BIT)));
        pages.add(page);
    }

    TimeRange times() {
        return times;
    }

    int batches() {
        return packedBatches + batches.rows();
    }

    int partitions() {
        return packedEntries + entries.rows();
    }

    /** Completes the last page and returns all pages. The last partition must have ended. */
    List<byte[]> finish() {
        if (batches.rows() > 0) {
            endPage();
        }
        return pages;
    }
}
