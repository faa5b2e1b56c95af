package io.braid.log.rows;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Computes a page's checksum over the file's stamp (a number that identifies the file), the page number and the page's
 * bytes, so that a page from another file or position fails the check.
 */
final class PageCrc {
    private final CRC32C crc = new CRC32C();
    private final ByteBuffer seed = ByteBuffer.allocate(Long.BYTES + Integer.BYTES);

    int of(long stamp, int page, ByteBuffer buffer, int from, int bytes) {
        seed.clear();
        seed.putLong(stamp).putInt(page).flip();
        crc.reset();
        crc.update(seed);
        crc.update(buffer.array(), buffer.arrayOffset() + from, bytes);
        return (int) crc.getValue();
    }
}
