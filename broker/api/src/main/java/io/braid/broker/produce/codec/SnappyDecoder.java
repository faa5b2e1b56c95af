package io.braid.broker.produce.codec;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.xerial.snappy.Snappy;

/** Decodes snappy-java's framing (a header, then blocks with a 4-byte length each) or librdkafka's single block. */
final class SnappyDecoder implements Decoder {
    private static final long MAGIC = 0x82534E4150505900L;
    private static final long VERSIONS = 0x0000000100000001L;
    private static final int HEADER_BYTES = 16;

    @Override
    public boolean decode(ByteBuffer in, ByteBuffer out) throws IOException {
        if (in.getLong(0) != MAGIC) {
            return decodeBlock(in, out);
        }
        long size = 0;
        for (in.position(HEADER_BYTES); in.hasRemaining(); ) {
            size += Snappy.uncompressedLength(nextBlock(in));
        }
        boolean valid = in.getLong(Long.BYTES) == VERSIONS && size <= out.remaining();
        for (in.position(HEADER_BYTES); valid && in.hasRemaining(); ) {
            valid = decodeBlock(nextBlock(in), out);
        }
        return valid;
    }

    private static ByteBuffer nextBlock(ByteBuffer in) {
        int length = in.getInt();
        ByteBuffer block = in.slice(in.position(), length);
        in.position(in.position() + length);
        return block;
    }

    private static boolean decodeBlock(ByteBuffer block, ByteBuffer out) throws IOException {
        int size = Snappy.uncompressedLength(block);
        // The library writes up to the declared size, regardless of the buffer's limit.
        if (size <= 0 || size > out.remaining()) {
            return false;
        }
        out.position(out.position() + Snappy.uncompress(block, out.slice()));
        return true;
    }
}
