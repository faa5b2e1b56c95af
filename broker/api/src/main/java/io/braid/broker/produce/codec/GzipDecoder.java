package io.braid.broker.produce.codec;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/** Decodes one gzip member without optional header fields (RFC 1952). */
final class GzipDecoder implements Decoder {
    /** The magic number, the deflate method, and no flags. */
    private static final int PLAIN_HEADER = 0x00088B1F;

    private static final int HEADER_BYTES = 10;
    private static final int TRAILER_BYTES = 8;

    private final Inflater inflater = new Inflater(true);
    private final CRC32 crc = new CRC32();

    @Override
    public boolean decode(ByteBuffer in, ByteBuffer out) {
        int trailer = in.order(ByteOrder.LITTLE_ENDIAN).limit() - TRAILER_BYTES;
        int size = in.getInt(trailer + Integer.BYTES);
        if (in.getInt(0) != PLAIN_HEADER || size > out.remaining()) {
            return false;
        }
        try {
            inflater.setInput(in.position(HEADER_BYTES));
            if (inflater.inflate(out) != size || !inflater.finished() || in.position() != trailer) {
                return false;
            }
        } catch (DataFormatException e) {
            return false;
        } finally {
            inflater.reset();
        }
        crc.reset();
        crc.update(out.flip());
        return (int) crc.getValue() == in.getInt(trailer);
    }
}
