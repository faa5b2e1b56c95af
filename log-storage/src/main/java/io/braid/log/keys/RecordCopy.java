package io.braid.log.keys;

import io.braid.protocol.keys.KeyRecord;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.RecordInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * The index's copy of a record, without its key and offset. The log may have removed the record since. Immutable.
 *
 * <pre>
 * copy    flags (1: LogAppendTime, 2: transactional), leader epoch + 1, timestamp, the producer id if transactional,
 *         value length + 1, the bytes of the record in its batch before the value    all varints
 *         the value, and the headers as in a batch
 * </pre>
 */
public final class RecordCopy {
    private static final int LOG_APPEND_TIME = 1;
    private static final int TRANSACTIONAL = 2;

    private final byte[] bytes;
    private final int flags;
    private final int leaderEpoch;
    private final long timestampMs;
    private final long producerId;
    private final int valueBytes;
    private final int sizeInBytes;
    private final int valueAt;
    private final int end;
    private final boolean knowsSuccessors;

    RecordCopy(byte[] bytes, int at, int length, boolean knowsSuccessors) {
        Bytes in = new Bytes(bytes, at);
        this.bytes = bytes;
        this.flags = (int) in.get();
        this.leaderEpoch = (int) in.get() - 1;
        this.timestampMs = in.get();
        this.producerId = isTransactional() ? in.get() : -1;
        this.valueBytes = (int) in.get() - 1;
        int prefixBytes = (int) in.get();
        this.valueAt = in.position;
        this.end = at + length;
        this.sizeInBytes = prefixBytes + end - valueAt;
        this.knowsSuccessors = knowsSuccessors;
    }

    /** Appends the copy of a record whose key has been read. Appends nothing if the value is malformed. */
    static void write(ByteBuffer batch, int at, RecordInput record, Bytes out) throws IOException {
        int valueBytes = record.readVarint();
        if (valueBytes > record.remaining()) {
            return;
        }
        boolean transactional = BatchHeader.isTransactional(batch, at);
        out.put((BatchHeader.isLogAppendTime(batch, at) ? LOG_APPEND_TIME : 0) | (transactional ? TRANSACTIONAL : 0))
                .put(BatchHeader.leaderEpoch(batch, at) + 1L)
                .put(record.timestamp());
        if (transactional) {
            out.put(BatchHeader.producerId(batch, at));
        }
        out.put(Math.max(0, valueBytes + 1L))
                .put((long) ByteUtils.sizeOfVarint(record.sizeInBytes()) + record.sizeInBytes() - record.remaining());
        record.transfer(record.remaining(), out::putAll);
    }

    public boolean isTransactional() {
        return (flags & TRANSACTIONAL) != 0;
    }

    /** Returns the producer id of a transactional record. */
    public long producerId() {
        return producerId;
    }

    public long timestampMs() {
        return timestampMs;
    }

    public boolean isTombstone() {
        return valueBytes < 0;
    }

    /** Returns the size that the record had in its decompressed batch. */
    public int sizeInBytes() {
        return sizeInBytes;
    }

    /**
     * Returns whether the index has a later candidate of the key if compaction has replaced this record. That may be false
     * if a tombstone has expired before the index could read it.
     */
    public boolean knowsSuccessors() {
        return knowsSuccessors;
    }

    /** Returns the record for a response, given the number by which clients know its partition. */
    public KeyRecord toRecord(int partition, long offset, byte[] key) {
        int headersAt = valueAt + Math.max(0, valueBytes);
        return new KeyRecord(
                partition,
                offset,
                leaderEpoch,
                timestampMs,
                (flags & LOG_APPEND_TIME) != 0,
                sizeInBytes,
                isTombstone() ? null : Arrays.copyOfRange(bytes, valueAt, headersAt),
                Arrays.copyOfRange(bytes, headersAt, end),
                key);
    }

    /** Returns the headers as in a batch. */
    public ByteBuffer headers() {
        int headersAt = valueAt + Math.max(0, valueBytes);
        return ByteBuffer.wrap(bytes, headersAt, end - headersAt);
    }
}
