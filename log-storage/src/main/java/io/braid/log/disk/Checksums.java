package io.braid.log.disk;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.zip.CRC32C;

/** Computes the CRC32C of small files and of their parts. Stateless. */
public final class Checksums {
    /** Starts the last line of a text file, whose value is the CRC of all earlier lines as 8 hex digits. */
    private static final String CRC_LINE = "crc=";

    private Checksums() {}

    /** Returns the CRC of the remaining bytes, and leaves the buffer's position unchanged. */
    public static int of(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate());
        return (int) crc.getValue();
    }

    static String hexOf(String text) {
        return HexFormat.of().toHexDigits(of(ByteBuffer.wrap(text.getBytes(StandardCharsets.ISO_8859_1))));
    }

    /** Appends the {@link #CRC_LINE} to complete lines. */
    public static String withCrcLine(String lines) {
        return lines + CRC_LINE + hexOf(lines) + "\n";
    }

    /** Reverses {@link #withCrcLine}, or returns empty if the text is corrupt. */
    public static Optional<String> verifiedLines(String text) {
        String lines = text.substring(0, Math.max(0, text.lastIndexOf(CRC_LINE)));
        return text.equals(withCrcLine(lines)) ? Optional.of(lines) : Optional.empty();
    }

    /**
     * Returns the XOR of the 8-byte words of a file's range, which is between a buffer's position and limit. Unlike CRCs, the
     * parities of ranges combine in any order, and zeros contribute nothing.
     *
     * @param position the range's position in the file
     */
    public static long parity(ByteBuffer range, long position) {
        ByteBuffer bytes = range.slice().order(ByteOrder.LITTLE_ENDIAN);
        long parity = 0;
        int at = 0;
        for (; at <= bytes.limit() - Long.BYTES; at += Long.BYTES) {
            parity ^= bytes.getLong(at);
        }
        for (; at < bytes.limit(); at++) {
            parity ^= (bytes.get(at) & 0xffL) << (at % Long.BYTES * Byte.SIZE);
        }
        return Long.rotateLeft(parity, (int) (position % Long.BYTES) * Byte.SIZE);
    }
}
