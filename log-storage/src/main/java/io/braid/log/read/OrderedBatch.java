package io.braid.log.read;

import java.nio.ByteBuffer;

/** The batch that a {@link LogOrderReader} has come to. One object serves for all of them: it is good until the reader goes on. Used by one thread. */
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

    /** Of its first record among all of the log ({@link LogOffsets}); the others follow one by one. */
    public long offset() {
        return offset;
    }

    public long topicIdMsb() {
        return topicIdMsb;
    }

    public long topicIdLsb() {
        return topicIdLsb;
    }

    /** Of the topic. */
    public int partition() {
        return partition;
    }

    /** Holds the batch as it is stored, with others, from index {@link #at} on; big-endian, in an array. */
    public ByteBuffer bytes() {
        return bytes;
    }

    public int at() {
        return at;
    }

    public int sizeBytes() {
        return sizeBytes;
    }

    /** The batch alone, from index 0 to the limit. */
    public ByteBuffer records() {
        return bytes.slice(at, sizeBytes);
    }
}
