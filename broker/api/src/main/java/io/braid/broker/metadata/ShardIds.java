package io.braid.broker.metadata;

import java.util.Arrays;
import java.util.stream.IntStream;

/** A set of shard ids that uses four bytes per id. Immutable. */
public final class ShardIds {
    static final ShardIds NONE = new ShardIds(new int[0]);

    private final int[] sorted;

    private ShardIds(int[] sorted) {
        this.sorted = sorted;
    }

    static ShardIds of(IntStream ids) {
        return new ShardIds(ids.sorted().distinct().toArray());
    }

    int size() {
        return sorted.length;
    }

    boolean isEmpty() {
        return sorted.length == 0;
    }

    boolean contains(int id) {
        return Arrays.binarySearch(sorted, id) >= 0;
    }

    /** Returns the ids in ascending order. */
    IntStream stream() {
        return Arrays.stream(sorted);
    }
}
