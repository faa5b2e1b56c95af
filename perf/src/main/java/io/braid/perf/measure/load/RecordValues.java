package io.braid.perf.measure.load;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Random;

/**
 * Generates record values that contain a sequence number, a timestamp, and text that compresses about as well as JSON.
 * It cycles through 1,000 prebuilt values to avoid allocation. Owned by one thread.
 */
public final class RecordValues {
    /** The minimum value size: an 8-byte sequence number and an 8-byte timestamp. */
    public static final int MIN_BYTES = 2 * Long.BYTES;

    private static final int DIFFERENT = 1_000;
    private static final int WORDS = 200;
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private final byte[][] values = new byte[DIFFERENT][];
    private int next;

    /**
     * Builds the values, which depend only on the size.
     *
     * @param size the value size in bytes, at least {@value #MIN_BYTES}
     */
    public RecordValues(int size) {
        if (size < MIN_BYTES) {
            throw new IllegalArgumentException("a value size of " + size + " bytes is too small");
        }
        Random random = new Random(7);
        String[] words = new String[WORDS];
        for (int i = 0; i < words.length; i++) {
            words[i] = word(random);
        }
        for (int i = 0; i < DIFFERENT; i++) {
            values[i] = Arrays.copyOf(text(random, words, size).getBytes(StandardCharsets.US_ASCII), size);
        }
    }

    private static String word(Random random) {
        StringBuilder word = new StringBuilder();
        for (int letters = 3 + random.nextInt(8); letters > 0; letters--) {
            word.append((char) ('a' + random.nextInt(26)));
        }
        return word.toString();
    }

    private static String text(Random random, String[] words, int size) {
        StringBuilder text = new StringBuilder(size + 40).append(" ".repeat(MIN_BYTES));
        while (text.length() < size) {
            text.append(",\"").append(words[random.nextInt(WORDS)]).append("\":");
            if (random.nextBoolean()) {
                text.append('"').append(words[random.nextInt(WORDS)]).append('"');
            } else {
                text.append(random.nextInt(100_000));
            }
        }
        return text.toString();
    }

    /** Returns the next value. Its array is reused after 1,000 calls. */
    public byte[] next(long sequence, long timeNs) {
        byte[] value = values[next];
        next = next + 1 == DIFFERENT ? 0 : next + 1;
        LONGS.set(value, 0, sequence);
        LONGS.set(value, Long.BYTES, timeNs);
        return value;
    }

    /** Returns whether a value belongs to the workload. Readiness probe records are shorter. */
    public static boolean isWorkloadValue(byte[] value) {
        return value.length >= MIN_BYTES;
    }

    public static long sequence(byte[] value) {
        return (long) LONGS.get(value, 0);
    }

    public static long timeNs(byte[] value) {
        return (long) LONGS.get(value, Long.BYTES);
    }
}
