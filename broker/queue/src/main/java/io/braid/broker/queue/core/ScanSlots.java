package io.braid.broker.queue.core;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;

/** Limits the concurrent scans of a shard's queues, and with them the memory of their results. Owned by the shard thread. */
final class ScanSlots {
    private static final int SLOTS = 8;

    private final Set<ShareQueue> scanning = new HashSet<>();
    private final Set<ShareQueue> waiting = new LinkedHashSet<>();
    /** The queue that {@link #grant} is serving, or null. */
    private ShareQueue granted;

    /** Takes a slot, or returns false and puts the queue in line. */
    boolean acquire(ShareQueue queue) {
        boolean free = scanning.size() < SLOTS && (waiting.isEmpty() || queue == granted);
        (free ? scanning : waiting).add(queue);
        return free;
    }

    void release(ShareQueue queue) {
        scanning.remove(queue);
    }

    void remove(ShareQueue queue) {
        scanning.remove(queue);
        waiting.remove(queue);
    }

    /** Offers the free slots to the queues that have waited longest. */
    void grant() {
        while (scanning.size() < SLOTS && !waiting.isEmpty()) {
            granted = waiting.iterator().next();
            waiting.remove(granted);
            granted.begin().settle();
        }
        granted = null;
    }
}
