package io.braid.log.index;

import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;

/**
 * A batch's row in an index file.
 *
 * @param runningMaxTimestamp the highest timestamp of this batch and the partition's earlier batches in the segment
 * @param lsn the LSN of the batch's entry, or -1 if the index does not store it
 */
public record BatchRow(
        long baseOffset,
        int lastOffsetDelta,
        long position,
        int sizeBytes,
        int leaderEpoch,
        long maxTimestamp,
        long runningMaxTimestamp,
        long lsn) {
    /** Describes a batch as if it were its partition's first one in the segment. */
    public static BatchRow of(ByteBuffer buffer, int batch, long position, int sizeBytes, long lsn) {
        long timestamp = BatchHeader.newestTimestamp(buffer, batch);
        return new BatchRow(
                BatchHeader.baseOffset(buffer, batch),
                BatchHeader.lastOffsetDelta(buffer, batch),
                position,
                sizeBytes,
                BatchHeader.leaderEpoch(buffer, batch),
                timestamp,
                timestamp,
                lsn);
    }

    /** Returns this row with a running maximum that includes the partition's previous batch. */
    BatchRow after(BatchRow previous) {
        long runningMax = Math.max(maxTimestamp, previous.runningMaxTimestamp);
        return runningMax == runningMaxTimestamp
                ? this
                : new BatchRow(
                        baseOffset, lastOffsetDelta, position, sizeBytes, leaderEpoch, maxTimestamp, runningMax, lsn);
    }

    public long lastOffset() {
        return baseOffset + lastOffsetDelta;
    }

    public BatchLocation location(int segment) {
        return new BatchLocation(segment, position, sizeBytes, baseOffset, lastOffset(), leaderEpoch, maxTimestamp);
    }
}
