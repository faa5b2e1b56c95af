package io.braid.log.read;

import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;

/**
 * The current batch of a {@link LogOrderReader}. The object is reused, so it is valid only until the reader advances.
 * Used by one thread.
 */
public final class OrderedBatch {
    private long offset;
    private long topicIdMsb;
    private long topicIdLsb;
    private int partition;
    private ByteBuffer bytes;
    private int at;
    private int sizeBytes;

    /** Moves this object to the next batch. Only readers call this. */
    public void set(long atOffset, long idMsb, long idLsb, int ofPartition, ByteBuffer in, int from, int size) {
        offset = atOffset;
        topicIdMsb = idMsb;
        topicIdLsb = idLsb;
        partition = ofPartition;
        bytes = in;
        at = from;
        sizeBytes = size;
    }

    /** Returns the log-wide offset ({@link LogOffsets}) of the first record. The other records follow consecutively. */
    public long offset() {
        return offset;
    }

    /** Returns the log-wide offset after the batch. */
    public long endOffset() {
        return offset + BatchHeader.lastOffsetDelta(bytes, at) + 1;
    }

    public long topicIdMsb() {
        return topicIdMsb;
    }

    public long topicIdLsb() {
        return topicIdLsb;
    }

    public int partition() {
        return partition;
    }

    /** Returns a big-endian, array-backed buffer that holds the stored batch at index {@link #at}, among other data. */
    public ByteBuffer bytes() {
        return bytes;
    }

    public int at() {
        return at;
    }

    public int sizeBytes() {
        return sizeBytes;
    }

    /** Returns a buffer that holds only this batch, from index 0 to the limit. */
    public ByteBuffer records() {
        return bytes.slice(at, sizeBytes);
    }
}
