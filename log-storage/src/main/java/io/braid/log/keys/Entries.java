package io.braid.log.keys;

import java.util.Arrays;

/**
 * A sortable list of one topic's index entries. An entry is an offset and a <em>tag</em>, which combines the key's hash
 * with the stored partition. Entries are ordered by tag and then by offset. Owned by one thread.
 */
final class Entries {
    private static final int PARTITION_BITS = 31;

    /** Ranges up to this size are sorted by insertion. */
    private static final int FEW = 24;

    long[] tags;
    long[] offsets;
    int size;

    private long[] tagCopies = {};
    private long[] offsetCopies = {};

    Entries(int capacity) {
        tags = new long[capacity];
        offsets = new long[capacity];
    }

    static long tag(long hash, int partition) {
        return hash << PARTITION_BITS | partition;
    }

    static long hash(long tag) {
        return tag >>> PARTITION_BITS;
    }

    static int partition(long tag) {
        return (int) tag & Integer.MAX_VALUE;
    }

    static boolean isBelow(long tag, long offset, long otherTag, long otherOffset) {
        return tag < otherTag || (tag == otherTag && offset < otherOffset);
    }

    /** Removes the first entries. */
    void removeFirst(int count) {
        size -= count;
        System.arraycopy(tags, count, tags, 0, size);
        System.arraycopy(offsets, count, offsets, 0, size);
    }

    /** Sorts a range. Hashes are uniform, so one distribution leaves most entries in place, and the time is linear. */
    void sort(int from, int to) {
        if (to - from > FEW) {
            distribute(from, to);
        }
        for (int i = from + 1; i < to; i++) {
            long tag = tags[i];
            long offset = offsets[i];
            int at = i;
            for (; at > from && isBelow(tag, offset, tags[at - 1], offsets[at - 1]); at--) {
                tags[at] = tags[at - 1];
                offsets[at] = offsets[at - 1];
            }
            tags[at] = tag;
            offsets[at] = offset;
        }
    }

    /** Orders a range so that no entry is more than {@link #FEW} places from its sorted position. */
    private void distribute(int from, int to) {
        int count = to - from;
        long min = Long.MAX_VALUE;
        long max = 0;
        for (int i = from; i < to; i++) {
            min = Math.min(min, tags[i]);
            max = Math.max(max, tags[i]);
        }
        if (min == max) {
            Arrays.sort(offsets, from, to);
            return;
        }
        int shift = Math.max(0, Long.numberOfLeadingZeros(count) - Long.numberOfLeadingZeros(max - min));
        int[] ends = new int[(int) ((max - min) >>> shift) + 1];
        if (tagCopies.length < count) {
            tagCopies = new long[tags.length];
            offsetCopies = new long[tags.length];
        }
        System.arraycopy(tags, from, tagCopies, 0, count);
        System.arraycopy(offsets, from, offsetCopies, 0, count);
        for (int i = 0; i < count; i++) {
            ends[(int) ((tagCopies[i] - min) >>> shift)]++;
        }
        int largest = 0;
        for (int bucket = 0, start = from; bucket < ends.length; bucket++) {
            int inBucket = ends[bucket];
            largest = Math.max(largest, inBucket);
            ends[bucket] = start;
            start += inBucket;
        }
        for (int i = 0; i < count; i++) {
            int at = ends[(int) ((tagCopies[i] - min) >>> shift)]++;
            tags[at] = tagCopies[i];
            offsets[at] = offsetCopies[i];
        }
        for (int bucket = 0, start = from; largest > FEW && bucket < ends.length; start = ends[bucket++]) {
            if (ends[bucket] - start > FEW) {
                distribute(start, ends[bucket]);
            }
        }
    }
}
