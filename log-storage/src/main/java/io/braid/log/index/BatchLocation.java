package io.braid.log.index;

import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;

/**
 * The location of a batch.
 *
 * @param segment the segment's ordinal
 * @param position the position of the batch in the segment file
 * @param sizeBytes the size of the entire batch
 * @param lastOffset the last offset, inclusive
 * @param maxTimestamp the batch's largest timestamp in milliseconds
 */
public record BatchLocation(
        int segment,
        long position,
        int sizeBytes,
        long baseOffset,
        long lastOffset,
        int leaderEpoch,
        long maxTimestamp) {
    /** Returns whether a batch header has this batch's values in the fields that the batch's CRC does not cover, and its last offset. */
    public boolean matches(ByteBuffer bytes, int at) {
        return sizeBytes >= BatchHeader.SIZE
                && BatchHeader.sizeInBytes(bytes, at) == sizeBytes
                && BatchHeader.baseOffset(bytes, at) == baseOffset
                && BatchHeader.lastOffset(bytes, at) == lastOffset
                && BatchHeader.leaderEpoch(bytes, at) == leaderEpoch
                && BatchHeader.magic(bytes, at) == BatchHeader.MAGIC;
    }

    /** Verifies every byte of this batch in a buffer. */
    public boolean isIntact(ByteBuffer bytes, int at) {
        return matches(bytes, at) && BatchHeader.verifyCrc(bytes, at, sizeBytes);
    }
}
