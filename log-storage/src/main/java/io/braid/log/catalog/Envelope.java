package io.braid.log.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.log.disk.Checksums;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Frames the bytes of a file with a magic string and a version before them, and a CRC32C after them. */
record Envelope(String magic) {
    private static final short VERSION = 1;

    /** Returns a buffer that is positioned for the contents. */
    ByteBuffer start(int contentBytes) {
        return ByteBuffer.allocate(magic.length() + Short.BYTES + contentBytes + Integer.BYTES)
                .put(magic.getBytes(UTF_8))
                .putShort(VERSION);
    }

    @SuppressWarnings("ByteBufferBackingArray") // the buffer comes from start
    byte[] finish(ByteBuffer buffer) {
        return buffer.putInt(crc(buffer.array())).array();
    }

    /** Returns the contents, or empty if the bytes are corrupt or have an unknown version. */
    Optional<ByteBuffer> open(byte[] bytes) {
        ByteBuffer header = start(0).flip();
        ByteBuffer all = ByteBuffer.wrap(bytes);
        int end = bytes.length - Integer.BYTES;
        return end >= header.limit() && all.slice(0, header.limit()).equals(header) && all.getInt(end) == crc(bytes)
                ? Optional.of(all.position(header.limit()).limit(end))
                : Optional.empty();
    }

    private static int crc(byte[] bytes) {
        return Checksums.of(ByteBuffer.wrap(bytes, 0, bytes.length - Integer.BYTES));
    }
}
