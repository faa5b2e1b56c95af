package io.braid.client.producer;

import java.util.Arrays;

/**
 * The next sequence number of each partition of a topic, for the current producer id and epoch. Uses 4 bytes per
 * partition, in pages that are allocated on first use and kept as short as possible, because there may be a million
 * single-partition topics. Guarded by the producer's lock.
 */
final class Sequences {
    private static final int PAGE = 1024;

    private int[][] pages = new int[0][];

    int get(int partition) {
        int page = partition / PAGE;
        int index = partition % PAGE;
        return page < pages.length && pages[page] != null && index < pages[page].length ? pages[page][index] : 0;
    }

    void set(int partition, int sequence) {
        int page = partition / PAGE;
        if (page >= pages.length) {
            pages = Arrays.copyOf(pages, Math.max(page + 1, Math.min(pages.length * 2, Integer.MAX_VALUE / PAGE)));
        }
        int index = partition % PAGE;
        int[] known = pages[page] == null ? new int[0] : pages[page];
        if (index >= known.length) {
            pages[page] = Arrays.copyOf(known, Math.min(PAGE, Math.max(index + 1, 2 * known.length)));
        }
        pages[page][index] = sequence;
    }

    /** Returns whether no sequence number was stored for the current producer id and epoch. */
    boolean isEmpty() {
        return pages.length == 0;
    }

    /** Resets all partitions to 0, as a new epoch requires. */
    void clear() {
        pages = new int[0][];
    }

    /** Adds to a sequence number, wrapping from 2^31-1 to 0. */
    static int next(int sequence, int by) {
        return (int) ((sequence + (long) by) & Integer.MAX_VALUE);
    }

    /** Returns whether {@code a} precedes {@code b}, assuming that they are close together. */
    static boolean before(int a, int b) {
        return a != b && ((b - a) & Integer.MAX_VALUE) < 1 << 30;
    }
}
