package io.braid.protocol.records;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.apache.kafka.common.record.internal.CompressionType;

/**
 * Computes how much memory a codec needs for compressed data, from the window and block sizes that the data declares. The codec
 * libraries allocate these sizes without checking them. Stateless.
 */
final class CodecMemory {
    private static final long SNAPPY_MAGIC = 0x82534E4150505900L; // 0x82 "SNAPPY" 0x00
    static final int SNAPPY_HEADER_BYTES = 16;
    /** A copy of up to 64 bytes is encoded in 3, so a block expands to at most 22 times its size. */
    private static final long SNAPPY_MAX_RATIO = 22;

    private static final int SNAPPY_SLACK_BYTES = 64;

    private static final int LZ4_BLOCK_DESCRIPTOR = 5;

    private static final int ZSTD_MAGIC = 0xFD2FB528;
    private static final int ZSTD_SKIPPABLE_MAGIC = 0x184D2A50;
    private static final int ZSTD_MAX_BLOCK_BYTES = 128 << 10;
    private static final int ZSTD_RLE_BLOCK = 1;
    /** The library rejects larger windows. */
    private static final long ZSTD_MAX_WINDOW_BYTES = 128 << 20;

    private CodecMemory() {}

    /**
     * Returns the number of bytes that the codec needs, apart from small buffers of a fixed size.
     *
     * @param data the compressed records, between position and limit; left unchanged
     * @throws IOException if the declared sizes cannot be correct
     */
    static long of(CompressionType codec, ByteBuffer data) throws IOException {
        try {
            return switch (codec) {
                case NONE, GZIP -> 0;
                case SNAPPY -> snappy(data.slice());
                case LZ4 -> 1L << (8 + 2 * ((data.get(data.position() + LZ4_BLOCK_DESCRIPTOR) >> 4) & 7));
                case ZSTD -> zstd(data.slice().order(ByteOrder.LITTLE_ENDIAN));
            };
        } catch (IndexOutOfBoundsException e) {
            throw new IOException("the " + codec.name + " data is truncated", e);
        }
    }

    /** Supports snappy-java's framing (a header, then blocks with a 4-byte length each) and librdkafka's single raw block. */
    private static long snappy(ByteBuffer data) throws IOException {
        if (!isFramedSnappy(data)) {
            return snappyBlock(data) + data.limit(); // the library doubles its input buffer until the block fits
        }
        long bytes = 0;
        for (int at = SNAPPY_HEADER_BYTES; at < data.limit(); ) {
            ByteBuffer block = data.slice(at + Integer.BYTES, data.getInt(at));
            bytes = Math.max(bytes, snappyBlock(block));
            at += Integer.BYTES + block.limit();
        }
        return bytes;
    }

    static boolean isFramedSnappy(ByteBuffer data) {
        return data.limit() >= Long.BYTES && data.getLong(0) == SNAPPY_MAGIC;
    }

    /** A block starts with its decompressed length as a varint. The library holds both forms of the block on the heap. */
    private static long snappyBlock(ByteBuffer block) throws IOException {
        long length = 0;
        for (int at = 0; at < 5; at++) {
            length |= (long) (block.get(at) & 0x7f) << (7 * at);
            if (block.get(at) >= 0) {
                if (length > SNAPPY_MAX_RATIO * block.limit() + SNAPPY_SLACK_BYTES) {
                    throw new IOException("a snappy block of " + block.limit() + " bytes cannot expand to " + length);
                }
                return length + block.limit();
            }
        }
        throw new IOException("a snappy block has no length");
    }

    /**
     * Walks the frames and blocks (RFC 8878). The window is native memory, of which the decoder touches only as much as it outputs.
     * That matters because high compression levels declare a large window even for a small batch.
     */
    private static long zstd(ByteBuffer data) {
        long bytes = 0;
        for (long at = 0; at <= data.limit() - Integer.BYTES; ) {
            int magic = data.getInt((int) at);
            if ((magic & ~0xf) == ZSTD_SKIPPABLE_MAGIC) {
                at += 2 * Integer.BYTES + Integer.toUnsignedLong(data.getInt((int) at + Integer.BYTES));
                continue;
            }
            if (magic != ZSTD_MAGIC) { // the library reads the formats from before zstd 1.0, and rejects anything else
                return (magic & ~0xf) == (ZSTD_MAGIC & ~0xf) ? ZSTD_MAX_WINDOW_BYTES : bytes;
            }
            int flags = data.get((int) at + Integer.BYTES) & 0xff;
            boolean singleSegment = (flags & 0x20) != 0;
            long window = singleSegment ? ZSTD_MAX_WINDOW_BYTES : zstdWindow(data.get((int) at + Integer.BYTES + 1));
            int dictionaryIdBytes = (1 << (flags & 3)) >> 1;
            int contentSizeBytes = flags >> 6 == 0 ? (singleSegment ? 1 : 0) : 1 << (flags >> 6);
            at += Integer.BYTES + (singleSegment ? 1 : 2) + dictionaryIdBytes + contentSizeBytes;
            long output = 0;
            for (boolean last = false; !last && at <= data.limit() - 3; ) {
                int header = (data.getShort((int) at) & 0xffff) | (data.get((int) at + 2) & 0xff) << 16;
                int type = (header >> 1) & 3;
                last = (header & 1) != 0;
                output += type <= ZSTD_RLE_BLOCK ? header >> 3 : ZSTD_MAX_BLOCK_BYTES;
                at += 3 + (type == ZSTD_RLE_BLOCK ? 1 : header >> 3);
            }
            at += (flags & 0x04) != 0 ? Integer.BYTES : 0; // checksum
            bytes = Math.max(bytes, Math.min(window, output));
        }
        return bytes;
    }

    private static long zstdWindow(byte descriptor) {
        long base = 1L << (10 + ((descriptor & 0xff) >> 3));
        return Math.min(ZSTD_MAX_WINDOW_BYTES, base + base / 8 * (descriptor & 7));
    }
}
