package io.braid.broker.produce.codec;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4SafeDecompressor;
import net.jpountz.xxhash.XXHash32;
import net.jpountz.xxhash.XXHashFactory;

/** Decodes one LZ4 frame whose blocks are independent and have no checksums of their own. */
final class Lz4Decoder implements Decoder {
    private static final int MAGIC = 0x184D2204;
    private static final int VERSION_1_INDEPENDENT = 0x60;
    private static final int CONTENT_CHECKSUM = 0x04;
    private static final int CONTENT_SIZE = 0x08;

    private final LZ4SafeDecompressor blocks = LZ4Factory.fastestInstance().safeDecompressor();
    private final XXHash32 checksum = XXHashFactory.fastestInstance().hash32();

    @Override
    public boolean decode(ByteBuffer in, ByteBuffer out) {
        int magic = in.order(ByteOrder.LITTLE_ENDIAN).getInt();
        int flags = in.get();
        int descriptor = in.get();
        boolean knownBlockSize = (descriptor & ~0x30) == 0x40;
        if (magic != MAGIC
                || (flags & ~(CONTENT_CHECKSUM | CONTENT_SIZE)) != VERSION_1_INDEPENDENT
                || !knownBlockSize) {
            return false;
        }
        boolean hasSize = (flags & CONTENT_SIZE) != 0;
        long size = hasSize ? in.getLong() : 0;
        byte headerChecksum = (byte) (checksum.hash(in, Integer.BYTES, in.position() - Integer.BYTES, 0) >> 8);
        int maxBlockBytes = 1 << (8 + 2 * (descriptor >> 4));
        return in.get() == headerChecksum
                && (countBlocks(in) - 1) * maxBlockBytes < out.remaining()
                && decodeBlocks(in, out, maxBlockBytes)
                && (!hasSize || size == out.position())
                && ((flags & CONTENT_CHECKSUM) == 0 || in.getInt() == checksum.hash(out, 0, out.position(), 0))
                && !in.hasRemaining();
    }

    private static long countBlocks(ByteBuffer in) {
        long count = 0;
        for (int at = in.position(); in.getInt(at) != 0; count++) {
            at = Math.addExact(at + Integer.BYTES, in.getInt(at) & Integer.MAX_VALUE);
        }
        return count;
    }

    private boolean decodeBlocks(ByteBuffer in, ByteBuffer out, int maxBlockBytes) {
        for (int header = in.getInt(); header != 0; header = in.getInt()) {
            int length = header & Integer.MAX_VALUE;
            int size = length;
            if (header < 0) { // The block is not compressed.
                out.put(out.position(), in, in.position(), length);
            } else {
                size = blocks.decompress(
                        in, in.position(), length, out, out.position(), Math.min(maxBlockBytes, out.remaining()));
            }
            if (size == 0 || length > maxBlockBytes) {
                return false;
            }
            in.position(in.position() + length);
            out.position(out.position() + size);
        }
        return true;
    }
}
