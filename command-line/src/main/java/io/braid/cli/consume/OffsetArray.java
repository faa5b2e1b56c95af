package io.braid.cli.consume;

import java.util.HashMap;
import java.util.Map;

/** An offset for each index of a {@link PartitionList}. Most cost 4 bytes, so ten million fit the command's heap. Confined to one thread. */
final class OffsetArray {
    private static final int LARGE = Integer.MAX_VALUE;

    private final int[] small;
    private final Map<Integer, Long> large = new HashMap<>();

    OffsetArray(int size) {
        small = new int[size];
    }

    long get(int index) {
        return small[index] == LARGE ? large.get(index) : small[index];
    }

    void set(int index, long offset) {
        small[index] = (int) Math.min(offset, LARGE);
        if (offset >= LARGE) {
            large.put(index, offset);
        }
    }
}
