package io.braid.client.consumer;

import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.Decompression;
import io.braid.protocol.records.DecompressionLimitException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * Iterates over the records of one batch. For an uncompressed batch it returns views of the batch. For a compressed
 * batch it returns views of a window over the decompressed stream, which grows only to the size of the largest record,
 * so the batch is never decompressed all at once. Owned by the thread that reads the chunk.
 */
final class RecordBodies {
    private static final byte[] NOTHING = {};
    private static final int MAX_VARINT_BYTES = 5;
    private static final int WINDOW_BYTES = 16 << 10;
    /** At most a third of the heap, because the window and the deserializer each hold a copy of the record. */
    private static final int MAX_DECOMPRESSED_RECORD_BYTES =
            (int) Math.min(1 << 30, Runtime.getRuntime().maxMemory() / 3);

    private final InputStream decompressed; // null if the batch is uncompressed
    private byte[] windowBytes; // backs the window if the batch is compressed
    private ByteBuffer window; // the readable bytes are between at and end
    private int at;
    private int end;
    private int nextAt;

    private RecordBodies(ByteBuffer window, byte[] windowBytes, int at, int end, InputStream decompressed) {
        this.windowBytes = windowBytes;
        this.window = window;
        this.at = at;
        this.end = end;
        this.nextAt = at;
        this.decompressed = decompressed;
    }

    /** @param bytes the size of the batch, which must be entirely in the buffer */
    static RecordBodies of(ByteBuffer buffer, int batch, int bytes, BufferSupplier buffers) throws IOException {
        int codec = BatchHeader.compression(buffer, batch);
        int from = batch + BatchHeader.SIZE;
        if (codec == CompressionType.NONE.id || BatchHeader.count(buffer, batch) == 0) {
            return new RecordBodies(buffer.duplicate(), NOTHING, from, batch + bytes, null);
        }
        ByteBuffer packed =
                buffer.duplicate().position(from).limit(batch + bytes).slice();
        InputStream in = Decompression.open(CompressionType.forId(codec), packed, Decompression.Source.FETCH, buffers);
        byte[] window = new byte[WINDOW_BYTES];
        return new RecordBodies(ByteBuffer.wrap(window), window, 0, 0, in);
    }

    /**
     * Returns the next record, without its length field, between position and limit of a reused buffer.
     *
     * @throws IOException if the data cannot be decompressed or is truncated
     */
    ByteBuffer next() throws IOException {
        at = nextAt;
        fill(MAX_VARINT_BYTES, false);
        window.limit(end).position(at).order(ByteOrder.BIG_ENDIAN);
        int size = ByteUtils.readVarint(window);
        if (size < 0) {
            throw new IOException("invalid record size: " + size + " bytes");
        }
        if (decompressed != null && size > MAX_DECOMPRESSED_RECORD_BYTES) {
            throw new DecompressionLimitException("a record decompresses to " + size
                    + " bytes; the limit for this heap is " + MAX_DECOMPRESSED_RECORD_BYTES + ". Use a larger heap");
        }
        at = window.position();
        fill(size, true);
        nextAt = at + size;
        return window.limit(nextAt).position(at);
    }

    /** Makes {@code bytes} bytes readable from {@code at}. Unless {@code must} is set, fewer are acceptable. */
    private void fill(int bytes, boolean must) throws IOException {
        if (end - at >= bytes) {
            return;
        }
        if (decompressed != null) {
            makeRoom(bytes);
            byte[] array = windowBytes;
            while (end - at < bytes) {
                int read = decompressed.read(array, end, array.length - end);
                if (read <= 0) {
                    break;
                }
                end += read;
            }
        }
        if (must && end - at < bytes) {
            throw new IOException("truncated record: expected " + bytes + " bytes, found " + (end - at));
        }
    }

    private void makeRoom(int bytes) {
        int readable = end - at;
        byte[] from = windowBytes;
        if (bytes > from.length) {
            windowBytes = new byte[(int) Math.max(bytes, Math.min(MAX_DECOMPRESSED_RECORD_BYTES, 2L * from.length))];
            window = ByteBuffer.wrap(windowBytes);
        }
        System.arraycopy(from, at, windowBytes, 0, readable);
        at = 0;
        end = readable;
    }

    /** Releases the codec's resources. */
    void close() {
        if (decompressed != null) {
            try {
                decompressed.close();
            } catch (IOException e) {
                throw new java.io.UncheckedIOException(e);
            }
        }
    }
}
