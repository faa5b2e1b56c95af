package io.braid.broker.mirror.sync;

import io.braid.broker.mirror.fetch.PartitionFetcher;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Delays the deletion of offsets that the source lacks. Deleting a topic also deletes its offsets, while a broker with stale
 * metadata still describes the topic, and the retained copy must keep them. Owned by the sync thread.
 */
final class AbsentOffsets {
    /** More than a pass can defer. */
    private static final int MAX_OFFSETS = 100_000;

    private final LongSupplier clockMs;
    private final Map<OffsetPass.Key, Long> sinceMs = new HashMap<>();

    AbsentOffsets(LongSupplier clockMs) {
        this.clockMs = clockMs;
    }

    /** Notes an absent offset, and returns whether the source's metadata has had time to show a deletion of its topic. */
    boolean confirm(OffsetPass.Key key) {
        long nowMs = clockMs.getAsLong();
        if (sinceMs.size() < MAX_OFFSETS) {
            sinceMs.putIfAbsent(key, nowMs);
        }
        return nowMs - sinceMs.getOrDefault(key, nowMs) >= PartitionFetcher.CONFIRM_MS;
    }

    void forget(OffsetPass.Key key) {
        sinceMs.remove(key);
    }

    void retain(Predicate<OffsetPass.Key> waiting) {
        sinceMs.keySet().removeIf(waiting.negate());
    }
}
