package io.braid.log.table;

import java.util.Arrays;

/**
 * The aborted transactions of a partition, by ascending last offset. Immutable and thread-safe. An extended instance
 * shares its array with the original, so only the newest instance may be extended.
 */
public final class AbortedRanges {
    public static final AbortedRanges NONE = new AbortedRanges(new long[0], 0, 0);

    private static final int PRODUCER_ID = 0;
    private static final int FIRST_OFFSET = 1;
    private static final int LAST_OFFSET = 2;
    private static final int STABLE_OFFSET = 3;
    private static final int WIDTH = 4;

    private final long[] fields;
    private final int from;
    private final int to;

    private AbortedRanges(long[] fields, int from, int to) {
        this.fields = fields;
        this.from = from;
        this.to = to;
    }

    @FunctionalInterface
    public interface Visitor {
        /** Visits a transaction, identified by its producer and the offset of its first batch. */
        void visit(long producerId, long firstOffset);
    }

    public int size() {
        return (to - from) / WIDTH;
    }

    public boolean isEmpty() {
        return from == to;
    }

    public long producerId(int i) {
        return fields[from + i * WIDTH + PRODUCER_ID];
    }

    public long firstOffset(int i) {
        return fields[from + i * WIDTH + FIRST_OFFSET];
    }

    /** Returns the offset of the abort marker. */
    public long lastOffset(int i) {
        return fields[from + i * WIDTH + LAST_OFFSET];
    }

    /** Returns the last stable offset just after this abort: no transaction that ends later starts below it. */
    public long stableOffset(int i) {
        return fields[from + i * WIDTH + STABLE_OFFSET];
    }

    /** Visits the transactions that overlap {@code [fromOffset, endOffset)}. */
    public void forEachIn(long fromOffset, long endOffset, Visitor visitor) {
        for (int i = firstEndingAtOrAfter(fromOffset); i < size(); i++) {
            if (firstOffset(i) < endOffset) {
                visitor.visit(producerId(i), firstOffset(i));
            }
            if (stableOffset(i) >= endOffset) {
                return;
            }
        }
    }

    /** Returns whether a producer's batch belongs to an aborted transaction. */
    public boolean contains(long producerId, long offset) {
        for (int i = firstEndingAtOrAfter(offset); i < size(); i++) {
            if (producerId(i) == producerId && firstOffset(i) <= offset) {
                return true;
            }
            if (stableOffset(i) > offset) {
                return false;
            }
        }
        return false;
    }

    private int firstEndingAtOrAfter(long offset) {
        int low = 0;
        int high = size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (lastOffset(middle) < offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Returns a copy with the most recently ended transaction appended. */
    AbortedRanges with(long producerId, long firstOffset, long lastOffset, long stableOffset) {
        long[] room = fields;
        int start = from;
        int end = to;
        if (end == room.length) {
            room = new long[Math.max(WIDTH, (end - start) * 2)];
            System.arraycopy(fields, start, room, 0, end - start);
            end -= start;
            start = 0;
        }
        room[end + PRODUCER_ID] = producerId;
        room[end + FIRST_OFFSET] = firstOffset;
        room[end + LAST_OFFSET] = lastOffset;
        room[end + STABLE_OFFSET] = stableOffset;
        return new AbortedRanges(room, start, end + WIDTH);
    }

    /** Returns the transactions that ended before the offset. */
    AbortedRanges below(long offset) {
        int kept = firstEndingAtOrAfter(offset) * WIDTH;
        return kept == 0 ? NONE : new AbortedRanges(Arrays.copyOfRange(fields, from, from + kept), 0, kept);
    }

    /** Returns the transactions that ended at or after the offset. */
    AbortedRanges from(long offset) {
        int start = from + firstEndingAtOrAfter(offset) * WIDTH;
        if (start == from) {
            return this;
        }
        // Copy a short remainder so that it does not retain the large array.
        return start == to
                ? NONE
                : to - start < fields.length / 4
                        ? new AbortedRanges(Arrays.copyOfRange(fields, start, to), 0, to - start)
                        : new AbortedRanges(fields, start, to);
    }

    long heapBytes() {
        return 40 + 8L * fields.length;
    }
}
