package io.braid.log.table;

import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.stream.StreamChange;
import java.nio.ByteBuffer;

/**
 * The progress of a partition whose batches were copied from another cluster. Copied batches always precede the
 * partition's own batches.
 *
 * @param endOffset the offset after the last copied batch; every batch below it is a copy
 * @param sourceEpoch the source's leader epoch of the last copied batch, or -1 if it is unknown
 * @param lastCrc the CRC of the last copied batch, or 0 if that batch is unknown or has no records
 * @param lastTimestampMs the maximum timestamp of the last copied batch that has records, or -1
 * @param syncedMs the last reported time at which the copy had all the source's records, rounded down to a second, or
 *     0 if none is known
 * @param fault the reason why copying has stopped permanently, as the fetcher numbers it, or 0
 */
public record CopyState(long endOffset, int sourceEpoch, int lastCrc, long lastTimestampMs, long syncedMs, byte fault) {
    /** The state of a partition that has no copies. */
    public static final CopyState NONE = new CopyState(0, -1, 0, -1, 0, (byte) 0);

    /** The fault of a copy that clients no longer use, because its partition has moved or the move was abandoned. */
    public static final byte MOVED_AWAY = 127;

    /** Replaces the CRC of a batch that has lost some records, because another replica of the source may still have them. */
    public static final int PARTIAL_CRC = 1;

    /** Returns the {@link #lastCrc} of a batch with records. */
    public static int crcOf(ByteBuffer buffer, int at) {
        return survivingRecords(buffer, at) <= BatchHeader.lastOffsetDelta(buffer, at)
                ? PARTIAL_CRC
                : BatchHeader.crc(buffer, at);
    }

    /** Returns a batch's record count, or 0 for a marker that replaces removed records ({@link StreamChange#markerFor}). */
    public static int survivingRecords(ByteBuffer buffer, int at) {
        StreamChange change = BatchHeader.isControl(buffer, at) ? StreamChange.in(buffer, at) : StreamChange.NONE;
        return change.isNone() || change.has(StreamChange.NO_MESSAGES) ? BatchHeader.count(buffer, at) : 0;
    }

    public boolean movedAway() {
        return fault == MOVED_AWAY;
    }

    public boolean isNone() {
        return endOffset == 0 && syncedMs == 0 && fault == 0;
    }

    /**
     * Returns the state after a copied batch from a sorted segment. Compaction may have changed the batch's CRC.
     *
     * @param epoch the source's leader epoch of the batch, or -1
     */
    public CopyState withSortedBatch(ByteBuffer buffer, int at, int epoch) {
        long end = BatchHeader.lastOffset(buffer, at) + 1;
        long timestampMs = BatchHeader.count(buffer, at) > 0 ? BatchHeader.maxTimestamp(buffer, at) : lastTimestampMs;
        return end <= endOffset ? this : new CopyState(end, epoch, 0, timestampMs, syncedMs, fault);
    }

    /** Returns the state after a copied batch. A replay can pass batches that the state already covers. */
    CopyState withBatch(ByteBuffer buffer, int at, long note) {
        long end = BatchHeader.lastOffset(buffer, at) + 1;
        if (end < endOffset) {
            return this;
        }
        boolean hasRecords = BatchHeader.count(buffer, at) > 0;
        return new CopyState(
                end,
                CopyNote.sourceEpoch(note),
                hasRecords ? crcOf(buffer, at) : 0,
                hasRecords ? BatchHeader.maxTimestamp(buffer, at) : lastTimestampMs,
                Math.max(syncedMs, CopyNote.syncedMs(note)),
                fault);
    }

    CopyState withNote(long note) {
        return new CopyState(
                endOffset,
                sourceEpoch,
                lastCrc,
                lastTimestampMs,
                Math.max(syncedMs, CopyNote.syncedMs(note)),
                fault != 0 && CopyNote.fault(note) != MOVED_AWAY ? fault : CopyNote.fault(note));
    }
}
