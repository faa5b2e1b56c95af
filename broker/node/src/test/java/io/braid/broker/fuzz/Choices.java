package io.braid.broker.fuzz;

import java.util.List;
import java.util.SplittableRandom;

/** The random decisions of one case. They depend only on the seed and the case number. Owned by the fuzzing thread. */
final class Choices {
    private static final long[] BOUNDARIES = {
        0,
        1,
        -1,
        2,
        -2,
        127,
        128,
        255,
        256,
        1000,
        32_767,
        32_768,
        -32_768,
        65_535,
        65_536,
        1_000_000,
        1 << 30,
        Integer.MAX_VALUE - 1,
        Integer.MAX_VALUE,
        Integer.MIN_VALUE,
        1L << 31,
        1L << 32,
        1L << 62,
        Long.MAX_VALUE - 1,
        Long.MAX_VALUE,
        Long.MIN_VALUE,
        Long.MIN_VALUE + 1
    };

    private final SplittableRandom random;
    private int oddPercent;

    Choices(long seed, long caseNumber) {
        random = new SplittableRandom(new SplittableRandom(seed).nextLong() + caseNumber);
        nextMessage(false);
    }

    /** Chooses the share of odd values for the next message. Mostly plausible messages pass validation and reach deep code. */
    void nextMessage(boolean othersDependOnIt) {
        oddPercent = othersDependOnIt ? pick(0, 0, 0, 5) : pick(0, 0, 3, 8, 15, 40);
    }

    /** Decides whether the next value is odd or plausible. */
    boolean odd() {
        return below(100) < oddPercent;
    }

    boolean oneIn(int n) {
        return below(n) == 0;
    }

    int below(int bound) {
        return random.nextInt(bound);
    }

    int between(int min, int max) {
        return min + below(max - min + 1);
    }

    @SafeVarargs
    final <T> T pick(T... values) {
        return values[below(values.length)];
    }

    <T> T pick(List<T> values) {
        return values.get(below(values.size()));
    }

    /** Returns a size from 1 to {@code max}; each order of magnitude is equally likely. */
    int size(int max) {
        return (int) Math.min(max, Math.exp(random.nextDouble() * Math.log(max * 1.5)));
    }

    /** Returns a boundary value of a signed integer with this many bits. */
    long boundary(int bits) {
        long max = Long.MAX_VALUE >> (Long.SIZE - bits);
        long value = oneIn(6) ? random.nextLong() >> below(Long.SIZE) : BOUNDARIES[below(BOUNDARIES.length)];
        return Math.max(-max - 1, Math.min(max, value));
    }

    /** Returns the plausible value, or sometimes a neighbor or a boundary value. */
    long number(long plausible, int bits) {
        if (!odd()) {
            return plausible;
        }
        return oneIn(5) ? plausible + pick(-1, 1) : boundary(bits);
    }

    /** Returns the plausible string, or sometimes an odd one. */
    String string(String plausible) {
        return odd() ? OddStrings.next(this, plausible) : plausible;
    }

    byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }
}
