package io.braid.client.consumer;

import io.braid.protocol.scan.RangeSet;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * The offsets at which {@link OffsetReset#latest} started the partitions of a scan. A page stores them in as few bytes
 * as its highest offset needs, so empty partitions cost nothing. Guarded by the {@link Fetcher}'s lock.
 */
final class StartOffsets {
    private static final int PAGE = 1024;
    private static final byte[] ZEROS = {};

    private final Int2ObjectHashMap<byte[]> pages = new Int2ObjectHashMap<>();

    /** Partitions that have no start here, because they had moved before it was located. */
    RangeSet unknown = RangeSet.EMPTY;

    long get(int partition) {
        return read(pages.getOrDefault(partition / PAGE, ZEROS), partition % PAGE);
    }

    void set(int partition, long offset) {
        byte[] page = pages.getOrDefault(partition / PAGE, ZEROS);
        int width = Long.BYTES - Long.numberOfLeadingZeros(offset) / Byte.SIZE;
        if (width * PAGE > page.length) {
            byte[] wider = new byte[width * PAGE];
            for (int index = 0; index < PAGE; index++) {
                write(wider, index, read(page, index));
            }
            page = wider;
            pages.put(partition / PAGE, page);
        }
        write(page, partition % PAGE, offset);
    }

    private static long read(byte[] page, int index) {
        int width = page.length / PAGE;
        long offset = 0;
        for (int i = 0; i < width; i++) {
            offset |= (page[index * width + i] & 0xffL) << (Byte.SIZE * i);
        }
        return offset;
    }

    private static void write(byte[] page, int index, long offset) {
        int width = page.length / PAGE;
        for (int i = 0; i < width; i++) {
            page[index * width + i] = (byte) (offset >>> (Byte.SIZE * i));
        }
    }
}
