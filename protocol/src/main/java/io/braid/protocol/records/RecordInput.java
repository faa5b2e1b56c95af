package io.braid.protocol.records;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * Reads the records of a batch field by field. It never allocates memory based on a declared length or count, so it
 * needs the same memory for a record of any size. See {@link Decompression} for the rules on compressed batches. Used
 * by one thread.
 *
 * <p>After {@link #next}, the stream is at the record's key. The key, the value, and each key and value of a header are
 * a varint length (negative for null) followed by the bytes; a varint count precedes the headers.
 */
public final class RecordInput implements AutoCloseable {
    private static final int WINDOW_BYTES = 8 << 10;

    /** Receives a field in pieces. */
    @FunctionalInterface
    public interface Sink {
        /** Accepts the bytes between position and limit, which are valid only during the call. */
        void accept(ByteBuffer piece) throws IOException;
    }

    private final ByteBuffer batch;
    private final int at;
    private final BufferSupplier buffers;
    /** Null if the batch is not compressed, in which case the window is the batch itself. */
    private final InputStream decompressed;

    private final ByteBuffer window;
    private int recordsLeft;
    private int sizeInBytes;
    private int remaining;
    private long timestampDelta;
    private int offsetDelta;

    /**
     * Opens a batch of format v2 that starts at index {@code at}. The buffer's position and limit are left unchanged.
     *
     * @throws DecompressionLimitException if the codec would need too much memory
     */
    public RecordInput(ByteBuffer batch, int at, Decompression.Source source, BufferSupplier buffers)
            throws IOException {
        this.batch = batch;
        this.at = at;
        this.buffers = buffers;
        recordsLeft = BatchHeader.count(batch, at);
        ByteBuffer records = batch.slice(at + BatchHeader.SIZE, BatchHeader.sizeInBytes(batch, at) - BatchHeader.SIZE);
        CompressionType codec = CompressionType.forId(BatchHeader.compression(batch, at));
        // Compaction can leave a header without records, and therefore without compressed data.
        boolean plain = codec == CompressionType.NONE || recordsLeft == 0;
        window = plain ? records : buffers.get(WINDOW_BYTES).limit(0);
        decompressed = plain ? null : Decompression.open(codec, records, source, buffers);
    }

    private RecordInput(ByteBuffer batch, int at, ByteBuffer records) {
        this.batch = batch;
        this.at = at;
        this.buffers = BufferSupplier.NO_CACHING;
        recordsLeft = BatchHeader.count(batch, at);
        window = records;
        decompressed = null;
    }

    /** Opens a batch whose records the caller has decompressed. The stream advances their position. */
    public static RecordInput ofDecompressed(ByteBuffer batch, int at, ByteBuffer records) {
        return new RecordInput(batch, at, records);
    }

    /** Opens a batch from a log. */
    public static RecordInput ofStored(ByteBuffer batch, int at, BufferSupplier buffers) throws IOException {
        return new RecordInput(batch, at, Decompression.Source.LOG, buffers);
    }

    /** Skips the rest of the current record and moves to the next one. Returns false after the last record. */
    public boolean next() throws IOException {
        if (recordsLeft <= 0) {
            return false;
        }
        recordsLeft--;
        skip(remaining);
        remaining = Integer.MAX_VALUE;
        sizeInBytes = readVarint();
        remaining = sizeInBytes;
        readByte(); // attributes
        timestampDelta = readVarlong();
        offsetDelta = readVarint();
        return true;
    }

    /**
     * Skips records below an offset by their lengths alone, before the first call of {@link #next}. Some may remain, if
     * the batch is streamed or compaction has left gaps in it.
     */
    public void skipRecordsBefore(long offset) throws IOException {
        int gaps = BatchHeader.lastOffsetDelta(batch, at) + 1 - recordsLeft;
        long count = Math.min(recordsLeft, offset - BatchHeader.baseOffset(batch, at) - gaps);
        if (decompressed != null || gaps < 0 || count <= 0) {
            return;
        }
        int position = window.position();
        try {
            for (int i = 0; i < count; i++) {
                int zigzag = 0;
                byte next;
                int shift = 0;
                do {
                    next = window.get(position++);
                    zigzag |= (next & 0x7f) << shift;
                    shift += 7;
                } while (next < 0);
                position += zigzag >>> 1;
            }
            window.position(position);
        } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
            throw new IOException("the records of a batch are truncated", e);
        }
        recordsLeft -= (int) count;
    }

    /** Returns the decompressed size of the record, without its length field. */
    public int sizeInBytes() {
        return sizeInBytes;
    }

    /** Returns the number of unread bytes in the record. */
    public int remaining() {
        return remaining;
    }

    public int offsetDelta() {
        return offsetDelta;
    }

    public long offset() {
        return BatchHeader.baseOffset(batch, at) + offsetDelta;
    }

    /** Returns the timestamp that a consumer sees, which is the broker's if the batch uses LogAppendTime. */
    public long timestamp() {
        return BatchHeader.isLogAppendTime(batch, at)
                ? BatchHeader.maxTimestamp(batch, at)
                : BatchHeader.baseTimestamp(batch, at) + timestampDelta;
    }

    /** Reads a length or a count. */
    public int readVarint() throws IOException {
        long value = readVarlong();
        if ((int) value != value) {
            throw new IOException("a record has a length or count of " + value);
        }
        return (int) value;
    }

    private long readVarlong() throws IOException {
        long zigzag = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            byte next = readByte();
            zigzag |= (long) (next & 0x7f) << shift;
            if (next >= 0) {
                return (zigzag >>> 1) ^ -(zigzag & 1);
            }
        }
        throw new IOException("a record has a varint of more than 10 bytes");
    }

    private byte readByte() throws IOException {
        consume(1);
        fill();
        return window.get();
    }

    /** Skips a key or a value and returns its length, which is negative for null. */
    public int skipField() throws IOException {
        int length = readVarint();
        skip(Math.max(0, length));
        return length;
    }

    public void skip(int bytes) throws IOException {
        if (bytes <= window.remaining()) {
            consume(bytes);
            window.position(window.position() + bytes);
        } else {
            transfer(bytes, piece -> {});
        }
    }

    /** Reads the next bytes of the record into the start of an array. */
    public void read(byte[] into, int bytes) throws IOException {
        if (bytes <= window.remaining()) {
            consume(bytes);
            window.get(into, 0, bytes);
        } else {
            transfer(bytes, ByteBuffer.wrap(into)::put);
        }
    }

    /** Reads the next bytes of the record into a new array. The caller must have bounded the record's size. */
    public byte[] readBytes(int bytes) throws IOException {
        byte[] into = new byte[Math.max(0, Math.min(bytes, remaining))];
        read(into, bytes);
        return into;
    }

    /** Passes the next bytes of the record to a sink. */
    public void transfer(int bytes, Sink sink) throws IOException {
        consume(bytes);
        for (int left = bytes; left > 0; ) {
            fill();
            int limit = window.limit();
            int piece = Math.min(left, window.remaining());
            int end = window.position() + piece;
            sink.accept(window.limit(end));
            window.limit(limit).position(end);
            left -= piece;
        }
    }

    private void consume(int bytes) throws IOException {
        if (bytes < 0 || bytes > remaining) {
            throw new IOException("a field of " + bytes + " bytes exceeds its record");
        }
        remaining -= bytes;
    }

    private void fill() throws IOException {
        while (!window.hasRemaining()) {
            int read = decompressed == null
                    ? -1
                    : decompressed.read(window.array(), window.arrayOffset(), window.capacity());
            if (read < 0) {
                throw new EOFException("the records of a batch are truncated");
            }
            window.position(0).limit(read);
        }
    }

    @Override
    public void close() throws IOException {
        if (decompressed != null) {
            buffers.release(window);
            decompressed.close();
        }
    }
}
