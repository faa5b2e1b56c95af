package io.braid.log.keys;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Hashes keys with a secret seed, so that clients cannot choose keys that collide. The function is part of the file
 * format. Immutable.
 */
final class KeyHash {
    static final int MAX_BITS = 32;

    private static final int STEP_BYTES = 16;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    private final long seed;
    private final int bits;
    private final long[] secrets = new long[4];

    KeyHash(long seed, int bits) {
        this.seed = seed;
        this.bits = bits;
        for (int i = 0; i < secrets.length; i++) { // SplitMix64
            long mixed = seed + (i + 1) * GOLDEN_RATIO;
            mixed = (mixed ^ (mixed >>> 30)) * 0xBF58476D1CE4E5B9L;
            mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
            secrets[i] = mixed ^ (mixed >>> 31);
        }
    }

    long seed() {
        return seed;
    }

    int bits() {
        return bits;
    }

    /** Returns the hash as a non-negative number. */
    long of(byte[] bytes, int from, int length) {
        return (fold(absorb(bytes, from, length) ^ secrets[2], length ^ secrets[3]) * GOLDEN_RATIO)
                >>> (Long.SIZE - bits);
    }

    /** Returns a 64-bit hash of the start of an array, whatever {@link #bits} is. */
    long wide(byte[] bytes, int length) {
        return fold(fold(absorb(bytes, 0, length) ^ secrets[2], length ^ secrets[3]), GOLDEN_RATIO);
    }

    private long absorb(byte[] bytes, int from, int length) {
        long next = secrets[0];
        for (int at = from, left = length; left > 0; at += STEP_BYTES, left -= STEP_BYTES) {
            next = fold(word(bytes, at, left) ^ secrets[1], word(bytes, at + Long.BYTES, left - Long.BYTES) ^ next);
        }
        return next;
    }

    /** Reads up to eight bytes, padded with zeros. */
    private static long word(byte[] bytes, int at, int left) {
        if (left <= 0) {
            return 0;
        }
        if (at + Long.BYTES <= bytes.length) {
            long word = (long) LONGS.get(bytes, at);
            return left >= Long.BYTES ? word : word & ((1L << (Byte.SIZE * left)) - 1);
        }
        long word = 0;
        for (int i = 0; i < left; i++) {
            word |= (bytes[at + i] & 0xFFL) << (Byte.SIZE * i);
        }
        return word;
    }

    private static long fold(long a, long b) {
        return (a * b) ^ Math.multiplyHigh(a, b);
    }
}
