package io.braid.broker.view;

import io.braid.broker.access.Caller;
import io.braid.broker.shard.read.SharedLogSnapshot;
import io.braid.log.read.EpochEnd;
import io.braid.log.read.LogOffsets;
import io.braid.log.read.OffsetAndTimestamp;
import io.braid.log.read.ReadableRecords;
import io.braid.protocol.records.FetchedRecords;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.util.Optional;

/** A partition of a view: a snapshot of a shard's log, as one client sees it. */
public final class ViewedLog implements ReadableRecords {
    /**
     * The start offset that clients see. The shard's own start also follows other topics, so it passes readers that have
     * missed nothing. As in a compacted topic, deleted records are gaps instead.
     */
    public static final long START_OFFSET = 0;

    /** The offset that a shift reached, and the number of records that it passed. */
    public record Shifted(long offset, long records) {}

    private final ViewReader reader;
    private final SharedLogSnapshot sharedLog;

    ViewedLog(ViewReader reader, SharedLogSnapshot sharedLog) {
        this.reader = reader;
        this.sharedLog = sharedLog;
    }

    /** Returns the offset after the view's last record, given the shard's high watermark. May block. */
    public long highWatermark(long shardHighWatermark) throws IOException {
        return reader.highWatermark(sharedLog, shardHighWatermark);
    }

    /** Records that a client has looked up an offset, so that it has not lost the records that have already expired. */
    public void onLookup(Caller caller, long offset) {
        sharedLog.marks().trails().onLookup(SkippedRecords.newReader(caller), offset);
    }

    /** Returns {@link io.braid.log.retention.ExpiryHistory#stampFrom} for the view. May block. */
    public long expiryStamp(long fromOffset) throws IOException {
        return reader.expiryStamp(sharedLog, fromOffset);
    }

    /** Returns random access to the records. May block. */
    public ViewBatches batches() {
        return new ViewBatches(reader, sharedLog);
    }

    /** Counts the view's records in a range, including those of aborted and open transactions. May block. */
    public long count(long fromOffset, long endOffset) throws IOException {
        long from = Math.max(fromOffset, logStartOffset());
        if (from >= endOffset) {
            return 0;
        }
        try (ViewCounts counts = reader.counts(sharedLog, false)) {
            return counts.count(from, endOffset, reader.nowNs());
        }
    }

    /**
     * Moves an offset by a number of the view's records. Stops early at the log start, at the end offset, or when the scan budget is used up. May block.
     *
     * @param records negative values move backwards
     * @param committed whether to leave out the records of aborted transactions
     */
    public Shifted shift(long offset, long records, long endOffset, boolean committed) throws IOException {
        long from = Math.min(Math.max(offset, logStartOffset()), endOffset);
        if (records == 0) {
            return new Shifted(from, 0);
        }
        try (ViewCounts counts = reader.counts(sharedLog, committed)) {
            return records > 0
                    ? counts.forward(from, endOffset, records)
                    : counts.back(from, logStartOffset(), -Math.max(records, -Long.MAX_VALUE));
        }
    }

    /** Returns an offset up to which any gap may have had given-up records of the view, or -1. May block. */
    public long findGivenUp() throws IOException {
        return reader.findGivenUp(sharedLog);
    }

    /** Like {@link #findGivenUp}, as of the last read, which has also noticed the fillers that a copy has received. */
    @Override
    public long lastGivenUp() {
        return reader.lastGivenUp();
    }

    @Override
    public long logStartOffset() {
        return sharedLog.startOffset();
    }

    @Override
    public long nextOffset() {
        return sharedLog.endOffset();
    }

    /** Always false, because repacking records takes too long for an event loop even if the data is in memory. */
    @Override
    public boolean hot(long offset) {
        return false;
    }

    @Override
    public FetchedRecords read(
            long offset, int maxBytes, boolean atLeastOneBatch, long endOffset, ByteBufAllocator alloc)
            throws IOException {
        return maxBytes > 0 || atLeastOneBatch
                ? reader.read(sharedLog, offset, maxBytes, Math.min(endOffset, nextOffset()), alloc)
                : FetchedRecords.EMPTY;
    }

    @Override
    public boolean hasMoreThan(long sizeBytes, long offset, long endOffset) {
        return reader.isUnfinished();
    }

    /** Returns the log end offset. Callers use it only to find aborted transactions, which a view never returns. */
    @Override
    public long endOffsetOf(long sizeBytes, long offset) {
        return nextOffset();
    }

    @Override
    public Optional<OffsetAndTimestamp> offsetForTimestamp(long timestampMs, long endOffset) throws IOException {
        return new TimestampSearch(reader, sharedLog, timestampMs).run(endOffset);
    }

    @Override
    public Optional<OffsetAndTimestamp> maxTimestamp(long endOffset) throws IOException {
        return offsetForTimestamp(TimestampSearch.MAX_TIMESTAMP, endOffset);
    }

    @Override
    public long stableOffset(long known) throws IOException {
        return reader.stableOffset(sharedLog, known);
    }

    @Override
    public EpochEnd endOfEpoch(int leaderEpoch) {
        long endLsn = sharedLog.epochs().endLsn(leaderEpoch, sharedLog.entries().nextLsn());
        int floor = sharedLog.epochs().floorEpoch(leaderEpoch);
        LogOffsets offsets = sharedLog.offsets();
        return new EpochEnd(floor < 0 ? leaderEpoch : floor, offsets.of(endLsn));
    }

    @Override
    public int leaderEpochAt(long offset) {
        return sharedLog.epochAt(offset);
    }
}
