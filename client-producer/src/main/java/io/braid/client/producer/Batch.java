package io.braid.client.producer;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;

/**
 * Records of one partition that are sent and acknowledged together. Guarded by the producer's lock. Once the batch is
 * closed, its bytes no longer change, except for the header, which is owned by the thread that sends it.
 */
final class Batch {
    /** The approximate heap overhead of a batch. */
    static final int HEAP_BYTES = 256;

    private static final Object[] NO_LISTENERS = new Object[0];

    final long id; // increases in order of creation
    final PartitionState partition;
    final long createdNs;
    final long baseTimestamp;
    Run first;
    Run last;
    int bytes; // including the header
    int count;
    long maxTimestamp;
    RunningCrc crc; // null if the batch is compressed or still small
    int chargedBytes = HEAP_BYTES;

    // send state
    BatchCondition condition; // null for an ordinary batch
    ProducerIdentity identity = ProducerIdentity.NONE;
    int sequence = -1;
    int attempts;
    boolean inDoubt; // an unacknowledged attempt may have been appended
    boolean outOfOrder; // the last attempt was rejected because of its sequence number
    ByteBuf compressed; // header and compressed records, or null

    // completion state
    boolean inFlight;
    boolean reported; // the result has been reported to the callbacks
    RuntimeException lastError; // null if no attempt has failed
    private Object[] listeners = NO_LISTENERS;
    private long[] timestamps; // null while all records have the base timestamp

    // list links
    Batch next; // in its partition's queue
    Batch nextOpen;
    Batch previousOpen;
    Batch nextAll;
    Batch previousAll;

    Batch(long id, PartitionState partition, long createdNs, long baseTimestamp) {
        this.id = id;
        this.partition = partition;
        this.createdNs = createdNs;
        this.baseTimestamp = baseTimestamp;
        this.maxTimestamp = baseTimestamp;
    }

    /** Accounts for a record that was just written. */
    void added(long timestamp, int size, Object listener) {
        if (listener != null) {
            if (count >= listeners.length) {
                listeners = Arrays.copyOf(listeners, Math.max(count + 1, Math.max(4, listeners.length * 2)));
            }
            listeners[count] = listener;
        }
        if (timestamps == null && timestamp != baseTimestamp) {
            timestamps = new long[Math.max(8, count * 2)];
            Arrays.fill(timestamps, 0, count, baseTimestamp);
        }
        if (timestamps != null) {
            if (count >= timestamps.length) {
                timestamps = Arrays.copyOf(timestamps, count * 2);
            }
            timestamps[count] = timestamp;
        }
        maxTimestamp = Math.max(maxTimestamp, timestamp);
        bytes += size;
        count++;
    }

    /** Returns a record's callback, or null if it has none. */
    Object listener(int index) {
        return index < listeners.length ? listeners[index] : null;
    }

    long timestamp(int index) {
        return timestamps == null ? baseTimestamp : timestamps[index];
    }

    /** Returns the number of record bytes that {@link #crc} covers. */
    int coveredBytes() {
        return crc == null ? 0 : crc.bytes();
    }

    /** Extends the checksum over the bytes written since the last call. */
    void cover() {
        if (crc == null) {
            crc = new RunningCrc(first);
        }
        crc.catchUp();
    }

    boolean hasCondition() {
        return condition != null;
    }

    /** Returns whether the batch may be split. A conditional batch must be appended atomically. */
    boolean divisible() {
        return count > 1 && !hasCondition();
    }

    boolean sequenced() {
        return sequence >= 0;
    }

    /** Clears the sequence number, so that the batch gets a new one in the next epoch. */
    void unsequence() {
        identity = ProducerIdentity.NONE;
        sequence = -1;
        outOfOrder = false;
    }
}
