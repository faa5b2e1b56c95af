package io.braid.broker.group.assignment;

import io.braid.protocol.range.Ranges;
import io.braid.protocol.scan.RangeSet;
import java.util.Arrays;
import java.util.function.IntConsumer;

/**
 * A set of partition numbers of one topic, stored as sorted ranges that neither touch nor overlap: {@code 0-99, 150}
 * uses 16 bytes. The cost of set operations depends on the number of ranges, not partitions. Immutable.
 */
@SuppressWarnings("ReferenceEquality") // identity is a fast path
public final class PartitionRanges {

    public static final PartitionRanges EMPTY = new PartitionRanges(new int[0]);

    /** Pairs of an inclusive start and an exclusive end. */
    private final int[] bounds;

    private PartitionRanges(int[] bounds) {
        this.bounds = bounds;
    }

    /** Returns the partitions from {@code first} (inclusive) to {@code end} (exclusive). */
    public static PartitionRanges of(int first, int end) {
        if (first < 0 || end < first) {
            throw new IllegalArgumentException("first=" + first + " end=" + end);
        }
        return first == end ? EMPTY : new PartitionRanges(new int[] {first, end});
    }

    public static PartitionRanges of(RangeSet partitions) {
        return partitions.isEmpty() ? EMPTY : new PartitionRanges(partitions.bounds());
    }

    /**
     * Returns the set of the given partitions, which may be unordered and contain duplicates.
     *
     * @throws IllegalArgumentException if a partition is negative or {@link Integer#MAX_VALUE}
     */
    public static PartitionRanges ofPartitions(int... partitions) {
        int[] sorted = partitions.clone();
        Arrays.sort(sorted);
        Builder builder = new Builder();
        for (int partition : sorted) {
            builder.add(partition, partition + 1);
        }
        return builder.build();
    }

    public RangeSet toRangeSet() {
        return RangeSet.ofBounds(bounds);
    }

    public boolean isEmpty() {
        return bounds.length == 0;
    }

    /** Returns the number of partitions. */
    public int size() {
        return (int) Ranges.count(bounds);
    }

    public int rangeCount() {
        return bounds.length / 2;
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

    public boolean containsAll(PartitionRanges other) {
        return other == this || other.minus(this).isEmpty();
    }

    public boolean intersects(PartitionRanges other) {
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

    public PartitionRanges intersect(PartitionRanges other) {
        return other == this ? this : combine(other, Ranges.Rule.INTERSECT);
    }

    public PartitionRanges minus(PartitionRanges other) {
        return other.isEmpty() ? this : combine(other, Ranges.Rule.MINUS);
    }

    /** Returns the union of both sets. */
    public PartitionRanges plus(PartitionRanges other) {
        if (isEmpty() || other == this) {
            return other;
        }
        return other.isEmpty() ? this : combine(other, Ranges.Rule.UNION);
    }

    /** Returns this instance if the result equals it, so that an unchanged set keeps its identity. */
    private PartitionRanges combine(PartitionRanges other, Ranges.Rule rule) {
        int[] result = Ranges.combine(bounds, other.bounds, rule);
        if (Arrays.equals(result, bounds)) {
            return this;
        }
        return result.length == 0 ? EMPTY : new PartitionRanges(result);
    }

    /** Returns the lowest {@code count} partitions, or all if there are fewer. */
    public PartitionRanges lowest(int count) {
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

    @Override
    public boolean equals(Object other) {
        return other instanceof PartitionRanges that && Arrays.equals(bounds, that.bounds);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bounds);
    }

    /** Returns the ranges in the form {@code 0-99,150}. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < bounds.length; i += 2) {
            text.append(i == 0 ? "" : ",").append(bounds[i]);
            if (bounds[i + 1] > bounds[i] + 1) {
                text.append('-').append(bounds[i + 1] - 1);
            }
        }
        return text.toString();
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

        public PartitionRanges build() {
            return size == 0 ? EMPTY : new PartitionRanges(Arrays.copyOf(bounds, size));
        }

        /** Returns {@code same} if it equals the result, so that an unchanged set keeps its identity. */
        private PartitionRanges buildOr(PartitionRanges same) {
            return size == same.bounds.length && Arrays.equals(bounds, 0, size, same.bounds, 0, size) ? same : build();
        }
    }
}
