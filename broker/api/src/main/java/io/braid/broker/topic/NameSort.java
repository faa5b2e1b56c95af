package io.braid.broker.topic;

import java.util.Arrays;

/**
 * Sorts names that often share a prefix. Each string comparison incurs several cache misses, and a million names need
 * twenty million comparisons. This class instead packs the next few characters of each name and its index into a long,
 * and sorts the longs.
 */
final class NameSort {
    /** Enough for an ASCII character or for the end of the string, which sorts first. */
    private static final int CHARACTER_BITS = 7;

    private static final int FEW = 32;

    private final String[] names;

    private NameSort(String[] names) {
        this.names = names;
    }

    static void sort(String[] names) {
        new NameSort(names).sort(0, names.length, 0);
    }

    /** Sorts a range whose names share their first {@code shared} characters. */
    private void sort(int from, int to, int shared) {
        int count = to - from;
        int common = count < FEW ? shared : common(from, to, shared);
        int indexBits = Integer.SIZE - Integer.numberOfLeadingZeros(count);
        int characters = (Long.SIZE - 1 - indexBits) / CHARACTER_BITS;
        long[] keys = count < FEW ? new long[0] : keys(from, to, common, characters, indexBits);
        if (keys.length == 0) {
            Arrays.sort(names, from, to);
            return;
        }
        Arrays.sort(keys);
        String[] before = Arrays.copyOfRange(names, from, to);
        int begin = 0;
        for (int i = 0; i < count; i++) {
            names[from + i] = before[(int) (keys[i] & ((1L << indexBits) - 1))];
            if (i + 1 == count || keys[i + 1] >>> indexBits != keys[i] >>> indexBits) {
                if (i > begin) {
                    sort(from + begin, from + i + 1, common + characters);
                }
                begin = i + 1;
            }
        }
    }

    /** Returns the length of the common prefix of a range, which is known to be at least {@code atLeast}. */
    private int common(int from, int to, int atLeast) {
        String first = names[from];
        int common = first.length();
        for (int i = from + 1; i < to && common > atLeast; i++) {
            int differs = atLeast;
            int end = Math.min(common, names[i].length());
            while (differs < end && names[i].charAt(differs) == first.charAt(differs)) {
                differs++;
            }
            common = differs;
        }
        return common;
    }

    /**
     * Packs some characters of each name, followed by its index. Returns an empty array for non-ASCII characters, which
     * topic names never have.
     */
    private long[] keys(int from, int to, int start, int characters, int indexBits) {
        long[] keys = new long[to - from];
        for (int i = 0; i < keys.length; i++) {
            String name = names[from + i];
            long key = 0;
            for (int at = start; at < start + characters; at++) {
                int character = at < name.length() ? name.charAt(at) + 1 : 0;
                if (character >= 1 << CHARACTER_BITS) {
                    return new long[0];
                }
                key = key << CHARACTER_BITS | character;
            }
            keys[i] = key << indexBits | i;
        }
        return keys;
    }
}
