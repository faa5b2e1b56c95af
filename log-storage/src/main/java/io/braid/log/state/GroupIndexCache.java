package io.braid.log.state;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.LongSupplier;

/** Limits the memory of the group indexes or blocks that a node's runs keep, with second-chance eviction. Thread-safe. */
public final class GroupIndexCache {
    private record Slot(AtomicReferenceArray<CachedIndex> ofRun, int group) {}

    /** A full cache accepts one in this many offers. */
    private static final int ADMITTED_SHARE = 16;

    private final Set<Slot> oldestFirst = new LinkedHashSet<>();
    private final LongSupplier limit;
    private volatile long bytes;
    private int rejected; // Races are harmless.

    GroupIndexCache(LongSupplier limit) {
        this.limit = limit;
    }

    long bytes() {
        return bytes;
    }

    /**
     * Like {@link #add}, but a full cache rejects most offers. Reads that are spread over much more data would otherwise
     * pay for evictions and garbage collection, and gain nothing.
     */
    public void offer(AtomicReferenceArray<CachedIndex> ofRun, int number, CachedIndex part) {
        if (bytes + part.heapBytes() <= limit.getAsLong() || ++rejected % ADMITTED_SHARE == 0) {
            add(ofRun, number, part);
        }
    }

    /** Stores an index in its run's array, and evicts others while the cache is over its limit. */
    public synchronized void add(AtomicReferenceArray<CachedIndex> ofRun, int group, CachedIndex index) {
        if (!ofRun.compareAndSet(group, null, index)) {
            return;
        }
        oldestFirst.add(new Slot(ofRun, group));
        long total = bytes + index.heapBytes();
        for (int chances = oldestFirst.size(); total > limit.getAsLong() && !oldestFirst.isEmpty(); chances--) {
            Slot slot = oldestFirst.iterator().next();
            oldestFirst.remove(slot);
            CachedIndex oldest = slot.ofRun().get(slot.group());
            if (oldest.used && chances > 0) {
                oldest.used = false;
                oldestFirst.add(slot);
            } else {
                slot.ofRun().set(slot.group(), null);
                total -= oldest.heapBytes();
            }
        }
        bytes = total;
    }

    /** Removes all indexes of a closed run. */
    public synchronized void remove(AtomicReferenceArray<CachedIndex> ofRun) {
        long total = bytes;
        for (int group = 0; group < ofRun.length(); group++) {
            CachedIndex index = ofRun.get(group) == null ? null : ofRun.getAndSet(group, null);
            if (index != null) {
                oldestFirst.remove(new Slot(ofRun, group));
                total -= index.heapBytes();
            }
        }
        bytes = total;
    }
}
