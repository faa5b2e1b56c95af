package io.braid.broker.produce.codec;

import com.github.luben.zstd.ZstdDecompressCtx;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Decodes one zstd frame without a dictionary (RFC 8878). The context touches only as much of its window as it outputs. */
final class ZstdDecoder implements Decoder {
    private static final int MAGIC = 0xFD2FB528;
    private static final int SINGLE_SEGMENT = 0x20;
    private static final int DICTIONARY = 0x03;
    private static final int MAX_BLOCK_BYTES = 128 << 10;
    private static final int RLE_BLOCK = 1;

    private final ZstdDecompressCtx context = new ZstdDecompressCtx();

    @Override
    public boolean decode(ByteBuffer in, ByteBuffer out) {
        int flags = Byte.toUnsignedInt(in.order(ByteOrder.LITTLE_ENDIAN).get(Integer.BYTES));
        if (in.getInt(0) != MAGIC
                || (flags & DICTIONARY) != 0
                || (countBlocks(in, flags) - 1) * MAX_BLOCK_BYTES >= out.remaining()) {
            return false;
        }
        context.reset();
        // Given an entire frame, the library skips the checks of window and block sizes that a consumer's stream makes.
        int end = in.limit();
        return !context.decompressDirectByteBufferStream(out, in.limit(end - 1))
                && context.decompressDirectByteBufferStream(out, in.limit(end))
                && !in.hasRemaining();
    }

    /** Counts the blocks that are not empty. */
    private static long countBlocks(ByteBuffer in, int flags) {
        int windowBytes = (flags & SINGLE_SEGMENT) == 0 ? 1 : 0;
        int sizeBytes = flags >> 6 == 0 ? 1 - windowBytes : 1 << (flags >> 6);
        int at = Integer.BYTES + 1 + windowBytes + sizeBytes;
        long count = 0;
        int header;
        do {
            header = in.getInt(at - 1)
                    >>> Byte.SIZE; // Three bytes: the length, the type, and whether the block is the last.
            int length = header >> 3;
            count += Integer.signum(length);
            at += 3 + (((header >> 1) & 3) == RLE_BLOCK ? 1 : length);
        } while ((header & 1) == 0);
        return count;
    }
}
