package io.braid.log.segment;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Tracks which batches of a file have had their CRC verified since they were read from disk. Each batch of at least
 * {@value #MIN_BYTES} bytes has one bit, because no two of them start in the same {@value #MIN_BYTES}-byte block.
 * Smaller batches are copied and verified on every read. Uses 4 KiB of heap for a 128 MiB file, allocated lazily in
 * pieces. Thread-safe.
 */
public final class CheckedBatches {
    static final int MIN_BYTES = 4096;

    private static final int SHIFT = 12;
    /** The number of bits in each lazily allocated piece, which covers 32 MiB of a file. */
    private static final int PIECE_BITS = 8192;

    private volatile AtomicIntegerArray[] pieces = new AtomicIntegerArray[4];

    public boolean isChecked(long position, int size) {
        if (size < MIN_BYTES) {
            return false;
        }
        int bit = (int) (position >>> SHIFT);
        AtomicIntegerArray[] now = pieces;
        int piece = bit / PIECE_BITS;
        return piece < now.length && now[piece] != null && (now[piece].get(word(bit)) & mask(bit)) != 0;
    }

    public void onChecked(long position, int size) {
        if (size >= MIN_BYTES) {
            int bit = (int) (position >>> SHIFT);
            piece(bit / PIECE_BITS).accumulateAndGet(word(bit), mask(bit), (word, mask) -> word | mask);
        }
    }

    private synchronized AtomicIntegerArray piece(int number) {
        AtomicIntegerArray[] now = pieces;
        if (number >= now.length || now[number] == null) {
            AtomicIntegerArray[] next = Arrays.copyOf(now, Math.max(now.length, number + 1));
            next[number] = new AtomicIntegerArray(PIECE_BITS / Integer.SIZE);
            pieces = next;
            return next[number];
        }
        return now[number];
    }

    private static int word(int bit) {
        return bit % PIECE_BITS / Integer.SIZE;
    }

    private static int mask(int bit) {
        return 1 << bit;
    }
}
