package io.braid.broker.scan;

import io.braid.image.placement.Relocations;
import io.braid.protocol.scan.RangeSet;
import java.util.Arrays;
import java.util.stream.IntStream;

/** The partitions of a topic that have left their original copy. The set only grows. Immutable. */
final class MovedSet {
    static final MovedSet NONE = new MovedSet(Relocations.NONE, new int[0], new long[1]);

    private final Relocations source;
    private final int[] sorted;

    /** The sum of the hashes of all partitions before an index, so that the digest of a range costs two searches. */
    private final long[] sums;

    private MovedSet(Relocations source, int[] sorted, long[] sums) {
        this.source = source;
        this.sorted = sorted;
        this.sums = sums;
    }

    /** Returns this set with the moves that another version of the topic has completed. */
    @SuppressWarnings("ReferenceEquality") // images share unchanged relocations
    MovedSet with(Relocations relocations) {
        if (relocations == source) {
            return this;
        }
        IntStream.Builder found = IntStream.builder();
        relocations.difference(source, (before, now) -> {
            if (now != null && now.hasMoved() && !contains(now.partition())) {
                found.add(now.partition());
            }
        });
        int[] added = found.build().toArray();
        if (added.length == 0) {
            return new MovedSet(relocations, sorted, sums);
        }
        int[] all = IntStream.concat(Arrays.stream(sorted), Arrays.stream(added))
                .sorted()
                .toArray();
        long[] allSums = new long[all.length + 1];
        for (int i = 0; i < all.length; i++) {
            allSums[i + 1] = allSums[i] + hash(all[i]);
        }
        return new MovedSet(relocations, all, allSums);
    }

    /** The mixing function of SplitMix64. All brokers must use the same one. */
    static long hash(long value) {
        long bits = (value + 1L) * 0x9E3779B97F4A7C15L;
        bits = (bits ^ (bits >>> 30)) * 0xBF58476D1CE4E5B9L;
        bits = (bits ^ (bits >>> 27)) * 0x94D049BB133111EBL;
        return bits ^ (bits >>> 31);
    }

    boolean contains(int partition) {
        return Arrays.binarySearch(sorted, partition) >= 0;
    }

    /** Returns a hash of {@link #among}, which is 0 for the empty set. */
    long digest(RangeSet selected) {
        if (sorted.length == 0) {
            return 0;
        }
        int[] bounds = selected.bounds();
        long digest = 0;
        for (int i = 0; i < bounds.length; i += 2) {
            digest += sums[rank(bounds[i + 1])] - sums[rank(bounds[i])];
        }
        return digest;
    }

    RangeSet among(RangeSet selected) {
        int[] bounds = selected.bounds();
        return RangeSet.of(IntStream.range(0, selected.rangeCount())
                .flatMap(i -> Arrays.stream(sorted, rank(bounds[2 * i]), rank(bounds[2 * i + 1]))));
    }

    private int rank(int partition) {
        int found = Arrays.binarySearch(sorted, partition);
        return found >= 0 ? found : -found - 1;
    }
}
