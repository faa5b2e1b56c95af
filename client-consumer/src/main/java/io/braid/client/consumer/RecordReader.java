package io.braid.client.consumer;

import io.braid.client.RecordHeader;
import io.braid.protocol.fetch.AbortFilter;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.DecompressionLimitException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.xerial.snappy.SnappyError;

/**
 * Decodes the records of a chunk on demand. A batch is verified and decompressed when its first record is requested.
 * Transaction markers, aborted records and records before the fetch offset are skipped, and compaction can leave gaps
 * in the offsets. Owned by the thread that took the chunk.
 */
final class RecordReader {
    /** Keeps a record's headers within a fifth of the heap. A two-byte header needs about 100 bytes once parsed. */
    private static final long MAX_HEADERS = Runtime.getRuntime().maxMemory() / 500;

    private final TopicPartition partition;
    private final long fromOffset;
    private final ByteBuffer buffer;
    private final boolean checkCrc;
    private final AbortFilter aborted; // null with read_uncommitted
    // Codec buffers; cached from the first compressed batch on.
    private BufferSupplier buffers = BufferSupplier.NO_CACHING;

    // The current batch.
    private int batch; // its position in the buffer
    private int nextBatch;
    private RecordBodies bodies; // null between batches
    private int left; // records not yet read
    private int nextDelta; // the lowest valid offset delta, since offsets must increase
    private long baseOffset;
    private long baseTimestamp;
    private int leaderEpoch = AssignedPartition.NO_EPOCH;
    private TimestampType timestampType = TimestampType.CREATE_TIME;

    // The current record.
    private ByteBuffer body;
    private long offset;
    private long timestamp;
    private int keyAt;
    private int keyBytes;
    private int valueAt;
    private int valueBytes;

    RecordReader(Chunk chunk, boolean checkCrc, boolean readCommitted) {
        this(
                chunk.partition.name,
                chunk.batches,
                chunk.fromOffset,
                checkCrc,
                readCommitted ? new AbortFilter(chunk.aborted) : null);
    }

    RecordReader(TopicPartition partition, ByteBuffer batches, long fromOffset, boolean checkCrc, AbortFilter aborted) {
        this.partition = partition;
        this.buffer = batches;
        this.fromOffset = fromOffset;
        this.checkCrc = checkCrc;
        this.aborted = aborted;
        this.offset = fromOffset - 1;
    }

    /**
     * Advances to the next record. Returns false if there is none.
     *
     * @throws UnreadableRecordException if the data is corrupt
     */
    boolean next() {
        try {
            while (true) {
                if (bodies == null && !openBatch()) {
                    return false;
                }
                if (left == 0) {
                    close();
                } else {
                    left--;
                    read(bodies.next());
                    if (offset >= fromOffset) {
                        return true;
                    }
                }
            }
        } catch (UnreadableRecordException e) {
            throw e;
        } catch (DecompressionLimitException e) {
            throw unreadable(e.getMessage(), e);
        } catch (IOException | RuntimeException | SnappyError | LinkageError e) { // the codec's library may be missing
            throw unreadable("cannot decode a batch", e);
        }
    }

    private UnreadableRecordException unreadable(String message, Throwable cause) {
        close();
        long from = Math.max(fromOffset, BatchHeader.baseOffset(buffer, batch));
        long read = Math.min(Math.max(from, offset + 1), BatchHeader.lastOffset(buffer, batch));
        return new UnreadableRecordException(
                partition, read, BatchHeader.lastOffset(buffer, batch) + 1, message, cause);
    }

    /** Opens the next batch that has records to read. Returns false if there is none. */
    private boolean openBatch() throws IOException {
        while (nextBatch < buffer.limit()) {
            batch = nextBatch;
            int bytes = BatchHeader.sizeInBytes(buffer, batch);
            nextBatch = batch + bytes;
            if (BatchHeader.magic(buffer, batch) != BatchHeader.MAGIC) {
                throw unreadable("unsupported batch format " + BatchHeader.magic(buffer, batch) + ", expected 2", null);
            }
            boolean skipped = (aborted != null && !aborted.isVisible(buffer, batch))
                    || BatchHeader.isControl(buffer, batch)
                    || BatchHeader.lastOffset(buffer, batch) < fromOffset;
            if (!skipped) {
                open(bytes);
                return true;
            }
        }
        return false;
    }

    private void open(int bytes) throws IOException {
        if (checkCrc && !BatchHeader.verifyCrc(buffer, batch, bytes)) {
            throw unreadable("a batch failed its CRC check", null);
        }
        baseOffset = BatchHeader.baseOffset(buffer, batch);
        nextDelta = 0;
        leaderEpoch = BatchHeader.leaderEpoch(buffer, batch);
        boolean appendTime = BatchHeader.isLogAppendTime(buffer, batch);
        timestampType = appendTime ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME;
        baseTimestamp = appendTime ? BatchHeader.maxTimestamp(buffer, batch) : BatchHeader.baseTimestamp(buffer, batch);
        left = BatchHeader.count(buffer, batch);
        if (BatchHeader.compression(buffer, batch) != 0 && buffers.equals(BufferSupplier.NO_CACHING)) {
            buffers = BufferSupplier.create();
        }
        bodies = RecordBodies.of(buffer, batch, bytes, buffers);
    }

    private void read(ByteBuffer in) throws IOException {
        body = in;
        in.get(); // attributes: none are defined
        long timestampDelta = ByteUtils.readVarlong(in);
        int offsetDelta = ByteUtils.readVarint(in);
        timestamp = timestampType == TimestampType.LOG_APPEND_TIME ? baseTimestamp : baseTimestamp + timestampDelta;
        keyBytes = ByteUtils.readVarint(in);
        keyAt = in.position();
        skip(in, keyBytes);
        valueBytes = ByteUtils.readVarint(in);
        valueAt = in.position();
        skip(in, valueBytes);
        if (offsetDelta < nextDelta || offsetDelta > BatchHeader.lastOffsetDelta(buffer, batch)) {
            throw new IOException("invalid record offset " + baseOffset + " + " + offsetDelta);
        }
        nextDelta = offsetDelta + 1;
        offset = baseOffset + offsetDelta;
    }

    private static void skip(ByteBuffer in, int bytes) throws IOException {
        if (bytes > in.remaining()) {
            throw new IOException("truncated field: expected " + bytes + " bytes, found " + in.remaining());
        }
        in.position(in.position() + Math.max(0, bytes));
    }

    long offset() {
        return offset;
    }

    /** Returns the leader epoch of the current batch. */
    int leaderEpoch() {
        return leaderEpoch;
    }

    /**
     * Returns the current record. May be called only once per record.
     *
     * @throws UnreadableRecordException if a deserializer fails or the headers are corrupt
     */
    <K, V> ConsumerRecord<K, V> record(Deserializer<K> keys, Deserializer<V> values) {
        String topic = partition.topic();
        try {
            List<RecordHeader> headers = headers();
            K key = field(keys, topic, keyAt, keyBytes);
            V value = field(values, topic, valueAt, valueBytes);
            return new ConsumerRecord<>(partition, offset, leaderEpoch, timestamp, timestampType, key, value, headers);
        } catch (IOException | RuntimeException e) {
            throw new UnreadableRecordException(partition, offset, offset + 1, "cannot deserialize a record", e);
        }
    }

    private <T> T field(Deserializer<T> deserializer, String topic, int at, int bytes) {
        if (bytes < 0) {
            return null;
        }
        body.limit(at + bytes).position(at).order(ByteOrder.BIG_ENDIAN);
        return deserializer.deserialize(topic, body);
    }

    private List<RecordHeader> headers() throws IOException {
        int count = ByteUtils.readVarint(body);
        if (count == 0) {
            return List.of();
        }
        if (count < 0 || count > Math.min(MAX_HEADERS, body.remaining())) {
            throw new IOException("invalid number of record headers: " + count);
        }
        List<RecordHeader> headers = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            byte[] key = bytes();
            byte[] value = bytes();
            if (key == null) {
                throw new IOException("a header has no key");
            }
            headers.add(new RecordHeader(new String(key, StandardCharsets.UTF_8), value));
        }
        return headers;
    }

    private byte[] bytes() throws IOException {
        int length = ByteUtils.readVarint(body);
        if (length < 0) {
            return null;
        }
        if (length > body.remaining()) {
            throw new IOException("invalid header size: " + length + " bytes");
        }
        byte[] copy = new byte[length];
        body.get(copy);
        return copy;
    }

    /** Releases the codec's resources. Reading continues with the next batch. */
    void close() {
        if (bodies != null) {
            RecordBodies ended = bodies;
            bodies = null;
            ended.close();
        }
    }
}
