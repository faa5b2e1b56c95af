package io.braid.broker.shard.read;

import io.braid.broker.shard.erasure.ErasureIndex;
import io.braid.broker.shard.replica.LogStarts;
import io.braid.log.read.EntryView;
import io.braid.log.read.LogOffsets;
import io.braid.log.read.LogOrderReader;
import io.braid.log.read.OrderedBatch;
import io.braid.log.table.EpochTable;
import io.braid.log.table.PartitionKey;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;

/**
 * A snapshot of a shard's entire log, across all topics. Immutable and usable from any thread.
 *
 * @param epochs the start of each leader epoch
 * @param decided true if there were no open or aborted transactions, so that all committed entries are visible
 * @param starts the log start offsets, below which records are not visible
 * @param marks the views' cached scan results
 * @param erasures the records that readers must omit, according to the newest metadata
 */
public record SharedLogSnapshot(
        int shardId,
        EntryView entries,
        EpochTable epochs,
        boolean decided,
        LogStarts starts,
        ViewMarks marks,
        ErasureIndex erasures) {
    public LogOffsets offsets() {
        return entries.offsets();
    }

    /** Returns the lowest offset that may still have data. */
    public long startOffset() {
        return offsets().of(entries.firstLsn());
    }

    /** Returns the offset after the last entry. */
    public long endOffset() {
        return offsets().of(entries.nextLsn());
    }

    /** Reads the batches that overlap a range, which may end inside an entry; see {@link LogOrderReader#read}. */
    public long read(
            LogOrderReader reader,
            long from,
            long to,
            int maxBytes,
            LogOrderReader.Topics topics,
            LogOrderReader.Sink sink)
            throws IOException {
        return Math.min(to, entries.read(reader, from, entryEnd(to), maxBytes, topics, sink));
    }

    /** Rounds an end offset up. In the older format, an entry has one LSN but spans more offsets than it has records. */
    public long entryEnd(long endOffset) {
        return endOffset <= 0 ? 0 : offsets().of(offsets().lsn(endOffset - 1) + 1);
    }

    /** Returns the shard's leader epoch of a batch. The header of a moved partition's batch has an unrelated epoch. */
    public int epochOf(OrderedBatch batch) {
        return batch.partition() < PartitionKey.FIRST_MOVED
                ? BatchHeader.leaderEpoch(batch.bytes(), batch.at())
                : epochAt(batch.offset());
    }

    /** Returns the leader epoch of the record at an offset, or that of the first record for an earlier offset. */
    public int epochAt(long offset) {
        return Math.max(0, epochs.epochAt(offsets().lsn(offset)));
    }
}
