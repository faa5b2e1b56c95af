package io.braid.protocol.scan;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import io.braid.protocol.range.Ranges;
import java.util.Arrays;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/** An immutable set of the partition numbers of one topic, stored as {@link Ranges}. Operations cost time per range, not per partition. */
@SuppressWarnings("ReferenceEquality") // identity is a fast path
public final class RangeSet {
    public static final RangeSet EMPTY = new RangeSet(Ranges.NONE);

    private final int[] bounds;

    private RangeSet(int[] bounds) {
        this.bounds = bounds;
    }

    /** Returns the partitions from {@code from} to {@code to}, exclusive. */
    public static RangeSet range(int from, int to) {
        return from < to ? new RangeSet(new int[] {from, to}) : EMPTY;
    }

    /** Returns a set of partitions, which may be unordered and repeated. */
    public static RangeSet of(IntStream partitions) {
        int[] sorted = partitions.sorted().toArray();
        int[] bounds = new int[2 * sorted.length];
        int used = 0;
        for (int partition : sorted) {
            if (used == 0 || partition > bounds[used - 1]) {
                bounds[used] = partition;
                used += 2;
            }
            bounds[used - 1] = partition + 1;
        }
        return new RangeSet(Arrays.copyOf(bounds, used));
    }

    /** Like {@link #range}, but rejects negative or reversed bounds. */
    public static RangeSet of(int first, int end) {
        if (first < 0 || end < first) {
            throw new IllegalArgumentException("first=" + first + " end=" + end);
        }
        return first == end ? EMPTY : new RangeSet(new int[] {first, end});
    }

    /**
     * Returns the set of the given partitions, which may be unordered and contain duplicates.
     *
     * @throws IllegalArgumentException if a partition is negative or {@link Integer#MAX_VALUE}
     */
    public static RangeSet ofPartitions(int... partitions) {
        int[] sorted = partitions.clone();
        Arrays.sort(sorted);
        Builder builder = new Builder();
        for (int partition : sorted) {
            builder.add(partition, partition + 1);
        }
        return builder.build();
    }

    public int[] bounds() {
        return bounds.clone();
    }

    public int rangeCount() {
        return bounds.length / 2;
    }

    public boolean isEmpty() {
        return bounds.length == 0;
    }

    public int size() {
        return (int) Ranges.count(bounds);
    }

    /** Returns the lowest partition, or 0 if the set is empty. */
    public int first() {
        return isEmpty() ? 0 : bounds[0];
    }

    /** Returns the number after the highest partition, or 0 if the set is empty. */
    public int end() {
        return isEmpty() ? 0 : bounds[bounds.length - 1];
    }

    /** Returns the first partition of the range at {@code index}. */
    public int first(int index) {
        return bounds[2 * index];
    }

    /** Returns the exclusive end of the range at {@code index}. */
    public int end(int index) {
        return bounds[2 * index + 1];
    }

    public boolean contains(int partition) {
        return Ranges.contains(bounds, partition);
    }

    public IntStream stream() {
        return IntStream.range(0, rangeCount()).flatMap(i -> IntStream.range(bounds[2 * i], bounds[2 * i + 1]));
    }

    public boolean containsAll(RangeSet other) {
        return other == this || other.minus(this).isEmpty();
    }

    public boolean intersects(RangeSet other) {
        for (int i = 0, j = 0; i < bounds.length && j < other.bounds.length; ) {
            if (bounds[i + 1] <= other.bounds[j]) {
                i += 2;
            } else if (other.bounds[j + 1] <= bounds[i]) {
                j += 2;
            } else {
                return true;
            }
        }
        return false;
    }

    public RangeSet intersect(RangeSet other) {
        return other == this ? this : combine(other, Ranges.Rule.INTERSECT);
    }

    public RangeSet minus(RangeSet other) {
        return other.isEmpty() ? this : combine(other, Ranges.Rule.MINUS);
    }

    /** Returns the union of both sets. */
    public RangeSet union(RangeSet other) {
        if (isEmpty() || other == this) {
            return other;
        }
        return other.isEmpty() ? this : combine(other, Ranges.Rule.UNION);
    }

    /** Returns this instance if the result equals it, so that an unchanged set keeps its identity. */
    private RangeSet combine(RangeSet other, Ranges.Rule rule) {
        int[] result = Ranges.combine(bounds, other.bounds, rule);
        if (Arrays.equals(result, bounds)) {
            return this;
        }
        return result.length == 0 ? EMPTY : new RangeSet(result);
    }

    /** Returns the lowest {@code count} partitions, or all if there are fewer. */
    public RangeSet lowest(int count) {
        int rest = count;
        Builder builder = new Builder();
        for (int i = 0; i < bounds.length && rest > 0; i += 2) {
            int taken = Math.min(rest, bounds[i + 1] - bounds[i]);
            builder.add(bounds[i], bounds[i] + taken);
            rest -= taken;
        }
        return builder.buildOr(this);
    }

    /** Visits the partitions in ascending order. */
    public void forEach(IntConsumer action) {
        for (int i = 0; i < bounds.length; i += 2) {
            for (int p = bounds[i]; p < bounds[i + 1]; p++) {
                action.accept(p);
            }
        }
    }

    /** Writes the number of ranges, and then each bound as its distance from the previous one. */
    public void write(ByteWriter out) {
        out.writeVarint(rangeCount());
        int previous = 0;
        for (int bound : bounds) {
            out.writeVarint(bound - previous);
            previous = bound;
        }
    }

    public static RangeSet read(ByteReader in) {
        int count = in.readVarint();
        if (count < 0 || count > in.remaining() / 2) {
            throw new MalformedException(count + " ranges do not fit into " + in.remaining() + " bytes");
        }
        in.charge(2L * Integer.BYTES * count);
        int[] bounds = new int[2 * count];
        int previous = 0;
        for (int i = 0; i < bounds.length; i++) {
            bounds[i] = previous + in.readVarint();
            if (bounds[i] < previous || (i > 0 && bounds[i] == previous)) {
                throw new MalformedException("the bound " + bounds[i] + " of a range is not above " + previous);
            }
            previous = bounds[i];
        }
        return count == 0 ? EMPTY : new RangeSet(bounds);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof RangeSet set && Arrays.equals(bounds, set.bounds);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bounds);
    }

    @Override
    public String toString() {
        return Ranges.toString(bounds);
    }

    /** Builds a set from ranges in ascending order of their start. They may touch or overlap. */
    public static final class Builder {
        private int[] bounds = new int[4];
        private int size;

        /**
         * Adds a range.
         *
         * @throws IllegalArgumentException if it is empty, negative or out of order
         */
        public Builder add(int first, int end) {
            if (first < 0 || end <= first || (size > 0 && first < bounds[size - 2])) {
                throw new IllegalArgumentException("first=" + first + " end=" + end);
            }
            if (size > 0 && first <= bounds[size - 1]) {
                bounds[size - 1] = Math.max(bounds[size - 1], end);
                return this;
            }
            if (size == bounds.length) {
                bounds = Arrays.copyOf(bounds, 2 * size);
            }
            bounds[size++] = first;
            bounds[size++] = end;
            return this;
        }

        public RangeSet build() {
            return size == 0 ? EMPTY : new RangeSet(Arrays.copyOf(bounds, size));
        }

        /** Returns {@code same} if it equals the result, so that an unchanged set keeps its identity. */
        private RangeSet buildOr(RangeSet same) {
            return size == same.bounds.length && Arrays.equals(bounds, 0, size, same.bounds, 0, size) ? same : build();
        }
    }
}
