package io.braid.broker.produce;

import io.braid.broker.config.key.RecordPart;
import io.braid.protocol.message.ShareExtensions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import org.apache.kafka.common.InvalidRecordException;

/** Reads the records of a compressed batch through a small buffer. Used for one batch, by one thread. */
final class CompressedRecords {
    private static final int NAME_BYTES =
            Math.max(ShareExtensions.DELIVER_AFTER.length(), ReservedHeader.MAX_NAME_BYTES);
    private static final int WINDOW_BYTES = 8192;
    /** An upper bound on the size of the varints before a key or value. */
    private static final int MAX_VARINTS_BYTES = 32;

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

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
    void readInto(RecordScan scan, int count, SchemaCheck schemas) throws IOException {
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
                scan.add(window, from, from + length, i, schemas);
                window.position(from + length);
            } else {
                readLarge(scan, length, i, schemas);
            }
        }
        if (has(1)) {
            throw new InvalidRecordException("there are bytes after the last record");
        }
    }

    /** Reads a record that is larger than the window, field by field. */
    private void readLarge(RecordScan scan, int length, int index, SchemaCheck schemas) throws IOException {
        long end = offset() + length;
        has(MAX_VARINTS_BYTES);
        window.position(scan.addNumbers(window, window.position(), index));
        int keyLength = readVarint();
        int keptBytes = Math.max(
                scan.keys() == null ? 0 : KeyScan.MAX_COPIED_KEY_BYTES,
                schemas == null ? 0 : schemas.bytesNeeded(RecordPart.KEY));
        ByteBuffer key = readField(keyLength, end, keptBytes);
        if (scan.keys() != null) {
            scan.keys().onKey(key, 0, keyLength);
        }
        scan.addKey(keyLength >= 0);
        int valueLength = readVarint();
        ByteBuffer value = readField(valueLength, end, schemas == null ? 0 : schemas.bytesNeeded(RecordPart.VALUE));
        readHeaders(scan, end, index, schemas);
        if (offset() != end) {
            throw new InvalidRecordException("the length of record " + index + " does not match its fields");
        }
        if (schemas != null) {
            schemas.onRecord(index, key, 0, keyLength, value, 0, valueLength);
        }
    }

    private void readHeaders(RecordScan scan, long end, int index, SchemaCheck schemas) throws IOException {
        int keptBytes = schemas == null ? 0 : PartCheck.MAX_HEADER_BYTES;
        int headers = readVarint();
        RecordScan.checkHeaders(headers);
        for (int i = 0; i < headers; i++) {
            int nameLength = readVarint();
            ByteBuffer name = readField(nameLength, end, Math.max(keptBytes, NAME_BYTES));
            scan.addHeaderName(name, 0, nameLength);
            RecordScan.checkHeaderKey(nameLength >= 0);
            int valueLength = readVarint();
            ByteBuffer value = readField(valueLength, end, keptBytes);
            if (schemas != null) {
                schemas.onHeader(index, name, 0, nameLength, value, 0, valueLength);
            }
        }
    }

    /** Moves past a key or value, and returns a copy of up to {@code keptBytes} of its first bytes. */
    private ByteBuffer readField(int length, long end, int keptBytes) throws IOException {
        if (length > end - offset()) {
            throw new InvalidRecordException("a key or value of " + length + " bytes exceeds its record");
        }
        int size = Math.min(length, keptBytes);
        ByteBuffer kept = size > 0 ? ByteBuffer.allocate(size) : NOTHING;
        for (int done = 0; done < length; ) {
            if (!has(1)) {
                throw new InvalidRecordException("the records are truncated");
            }
            int piece = Math.min(length - done, window.remaining());
            if (done < size) {
                kept.put(done, window, window.position(), Math.min(piece, size - done));
            }
            window.position(window.position() + piece);
            done += piece;
        }
        return kept;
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
