package io.braid.client.producer;

import io.braid.client.RecordHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * Writes records in batch format v2 in place: length, attributes (0), timestamp delta, offset delta, key, value and
 * headers, with zigzag varints. Deltas are relative to the first record of the batch. Stateless.
 */
final class RecordFormat {
    private static final int ATTRIBUTES_BYTES = 1;

    private RecordFormat() {}

    /** Returns the size of a record, excluding its length field. */
    static int bodySize(int offsetDelta, long timestampDelta, byte[] key, byte[] value, List<RecordHeader> headers) {
        long size = ATTRIBUTES_BYTES
                + ByteUtils.sizeOfVarlong(timestampDelta)
                + ByteUtils.sizeOfVarint(offsetDelta)
                + sizeOfBytes(key)
                + sizeOfBytes(value)
                + ByteUtils.sizeOfVarint(headers.size());
        for (int i = 0; i < headers.size(); i++) {
            RecordHeader header = headers.get(i);
            size += sizeOfBytes(header.key().getBytes(StandardCharsets.UTF_8)) + sizeOfBytes(header.value());
        }
        return Math.toIntExact(size);
    }

    /** Returns the size of a record, including its length field. */
    static int sizeWithLength(int bodySize) {
        return ByteUtils.sizeOfVarint(bodySize) + bodySize;
    }

    /** Writes a record at the buffer's position and advances the position. */
    static void write(
            ByteBuffer out,
            int bodySize,
            int offsetDelta,
            long timestampDelta,
            byte[] key,
            byte[] value,
            List<RecordHeader> headers) {
        ByteUtils.writeVarint(bodySize, out);
        out.put((byte) 0);
        ByteUtils.writeVarlong(timestampDelta, out);
        ByteUtils.writeVarint(offsetDelta, out);
        writeBytes(out, key);
        writeBytes(out, value);
        ByteUtils.writeVarint(headers.size(), out);
        for (int i = 0; i < headers.size(); i++) {
            RecordHeader header = headers.get(i);
            writeBytes(out, header.key().getBytes(StandardCharsets.UTF_8));
            writeBytes(out, header.value());
        }
    }

    private static long sizeOfBytes(byte[] bytes) {
        return bytes == null ? 1 : ByteUtils.sizeOfVarint(bytes.length) + (long) bytes.length;
    }

    private static void writeBytes(ByteBuffer out, byte[] bytes) {
        if (bytes == null) {
            ByteUtils.writeVarint(-1, out);
        } else {
            ByteUtils.writeVarint(bytes.length, out);
            out.put(bytes);
        }
    }
}
