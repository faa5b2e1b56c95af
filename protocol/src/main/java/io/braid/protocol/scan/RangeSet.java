package io.braid.protocol.scan;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import io.braid.protocol.range.Ranges;
import java.util.Arrays;
import java.util.stream.IntStream;

/** An immutable set of the partition numbers of one topic, stored as {@link Ranges}. */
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

    /** Returns a set of bounds in the format of {@link Ranges}. */
    public static RangeSet ofBounds(int[] bounds) {
        return new RangeSet(bounds.clone());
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

    public boolean contains(int partition) {
        return Ranges.contains(bounds, partition);
    }

    public IntStream stream() {
        return IntStream.range(0, rangeCount()).flatMap(i -> IntStream.range(bounds[2 * i], bounds[2 * i + 1]));
    }

    public RangeSet union(RangeSet other) {
        return new RangeSet(Ranges.combine(bounds, other.bounds, Ranges.Rule.UNION));
    }

    public RangeSet minus(RangeSet other) {
        return new RangeSet(Ranges.combine(bounds, other.bounds, Ranges.Rule.MINUS));
    }

    public RangeSet intersect(RangeSet other) {
        return new RangeSet(Ranges.combine(bounds, other.bounds, Ranges.Rule.INTERSECT));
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
}
