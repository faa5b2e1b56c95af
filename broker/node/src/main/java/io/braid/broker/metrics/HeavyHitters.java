package io.braid.broker.metrics;

import java.util.HashMap;
import java.util.Map;
import java.util.function.ObjLongConsumer;

/**
 * Finds the keys with the largest sums in bounded memory, using the Space-Saving algorithm (Metwally, Agrawal, El
 * Abbadi 2005). A key whose sum exceeds the total divided by the capacity is guaranteed to be kept. Not thread-safe.
 */
final class HeavyHitters<K> {

    /** An estimate: the key's true sum is between {@code sum - surplus} and {@code sum}. */
    private static final class Count {
        long sum;
        long surplus;
    }

    private final int capacity;
    private final Map<K, Count> counts;

    /** @param capacity the number of keys to keep */
    HeavyHitters(int capacity) {
        this.capacity = capacity;
        this.counts = new HashMap<>(capacity * 2);
    }

    /** Adds to a key's sum. Takes constant time for a tracked key, and time proportional to the capacity otherwise. */
    void add(K key, long amount) {
        Count count = counts.get(key);
        if (count == null) {
            count = counts.size() < capacity ? new Count() : replaced();
            counts.put(key, count);
        }
        count.sum += amount;
    }

    /**
     * Evicts the key with the smallest sum. The new key inherits that sum, which is an upper bound on what it may have
     * accumulated before an earlier eviction.
     */
    private Count replaced() {
        K smallest = null;
        long least = Long.MAX_VALUE;
        for (Map.Entry<K, Count> entry : counts.entrySet()) {
            if (entry.getValue().sum < least) {
                least = entry.getValue().sum;
                smallest = entry.getKey();
            }
        }
        Count count = counts.remove(smallest);
        count.surplus = count.sum;
        return count;
    }

    /** Reports the guaranteed lower bound of each key's sum, and resets all sums. */
    void drain(ObjLongConsumer<K> to) {
        counts.forEach((key, count) -> {
            if (count.sum > count.surplus) {
                to.accept(key, count.sum - count.surplus);
            }
        });
        counts.clear();
    }
}
