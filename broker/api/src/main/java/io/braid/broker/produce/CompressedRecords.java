package io.braid.broker.produce;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import org.apache.kafka.common.InvalidRecordException;

/** Reads the records of a compressed batch through a small buffer. Used for one batch, by one thread. */
final class CompressedRecords {
    private static final int WINDOW_BYTES = 8192;
    /** An upper bound on the size of the varints before a key or value. */
    private static final int MAX_VARINTS_BYTES = 32;

    /** Direct, like request frames, because code that handles both direct and heap buffers runs three times slower. */
    private static final ThreadLocal<ByteBuffer> WINDOWS =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(WINDOW_BYTES));

    private final InputStream decompressed;
    private final int maxRecordBytes;
    private final byte[] scratch = new byte[WINDOW_BYTES];
    private final ByteBuffer window = WINDOWS.get().clear().limit(0);
    private long decompressedBytes;

    CompressedRecords(InputStream decompressed, int maxRecordBytes) {
        this.maxRecordBytes = maxRecordBytes;
        this.decompressed = decompressed;
    }

    /** @throws InvalidRecordException if there are not exactly {@code count} records, or they are too large */
    void readInto(RecordScan scan, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            int length = readVarint();
            if (length < 0) {
                throw new InvalidRecordException("record " + i + " has the invalid length " + length);
            }
            if (length > maxRecordBytes) {
                throw new InvalidRecordException("record " + i + " decompresses to " + length
                        + " bytes, which exceeds max.decompressed.message.bytes=" + maxRecordBytes);
            }
            if (has(length)) {
                int from = window.position();
                scan.add(window, from, from + length, i);
                window.position(from + length);
            } else {
                readLarge(scan, length, i);
            }
        }
        if (has(1)) {
            throw new InvalidRecordException("there are bytes after the last record");
        }
    }

    /** Reads a record that is larger than the window, field by field. */
    private void readLarge(RecordScan scan, int length, int index) throws IOException {
        long end = offset() + length;
        has(MAX_VARINTS_BYTES);
        window.position(scan.addNumbers(window, window.position(), index));
        scan.addKey(skip(end));
        skip(end);
        int headers = readVarint();
        RecordScan.checkHeaders(headers);
        for (int i = 0; i < headers; i++) {
            RecordScan.checkHeaderKey(skip(end));
            skip(end);
        }
        if (offset() != end) {
            throw new InvalidRecordException("the length of record " + index + " does not match its fields");
        }
    }

    /** Skips a key or value, and returns false if it is null. */
    private boolean skip(long end) throws IOException {
        int length = readVarint();
        if (length > end - offset()) {
            throw new InvalidRecordException("a key or value of " + length + " bytes exceeds its record");
        }
        int left = Math.max(0, length);
        while (left > window.remaining()) {
            left -= window.remaining();
            window.position(window.limit());
            if (!has(1)) {
                throw new InvalidRecordException("the records are truncated");
            }
        }
        window.position(window.position() + left);
        return length >= 0;
    }

    private int readVarint() throws IOException {
        has(MAX_VARINTS_BYTES);
        int from = window.position();
        window.position(RecordScan.endOfVarint(window, from));
        return RecordScan.varint(window, from, window.position());
    }

    /** Returns the number of decompressed bytes before the window's position. */
    private long offset() {
        return decompressedBytes - window.remaining();
    }

    /** Decompresses until the window holds {@code bytes} bytes. Returns false if they do not fit or the input ends. */
    private boolean has(int bytes) throws IOException {
        if (window.remaining() >= bytes) {
            return true;
        }
        if (bytes > WINDOW_BYTES) {
            return false;
        }
        window.compact();
        int read = 0;
        while (window.position() < bytes && read >= 0) {
            read = decompressed.read(scratch, 0, window.remaining());
            window.put(scratch, 0, Math.max(0, read));
            decompressedBytes += Math.max(0, read);
        }
        window.flip();
        if (decompressedBytes > BatchRules.MAX_DECOMPRESSED_BYTES) {
            throw new InvalidRecordException(
                    "the batch decompresses to more than " + BatchRules.MAX_DECOMPRESSED_BYTES + " bytes");
        }
        return window.remaining() >= bytes;
    }
}
