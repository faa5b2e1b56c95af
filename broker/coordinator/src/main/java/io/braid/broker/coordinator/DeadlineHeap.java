package io.braid.broker.coordinator;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * The earliest deadline of each key in a core's state. A postponed deadline keeps its old entry until that entry
 * expires, so heartbeats never touch the heap. Owned by the core's thread.
 */
public final class DeadlineHeap {
    /** Represents the absence of a deadline. */
    public static final long NEVER = Long.MAX_VALUE;

    private record Entry(long deadlineMs, String key) {}

    private final TreeSet<Entry> heap =
            new TreeSet<>(Comparator.comparingLong(Entry::deadlineMs).thenComparing(Entry::key));
    private final Map<String, Long> earliest = new HashMap<>();

    /** Schedules a key for {@code deadlineMs}, unless it has an earlier deadline. Ignores {@link #NEVER}. */
    public void schedule(String key, long deadlineMs) {
        Long known = earliest.get(key);
        if (deadlineMs != NEVER && (known == null || deadlineMs < known)) {
            cancel(key);
            earliest.put(key, deadlineMs);
            heap.add(new Entry(deadlineMs, key));
        }
    }

    /** Removes the deadline of a key, so that deleted state holds no memory here. */
    public void cancel(String key) {
        Long known = earliest.remove(key);
        if (known != null) {
            heap.remove(new Entry(known, key));
        }
    }

    /** Removes and returns the keys whose deadline has passed. The caller must reschedule them. */
    public List<String> due(long nowMs) {
        List<String> due = new ArrayList<>();
        while (!heap.isEmpty() && heap.first().deadlineMs() <= nowMs) {
            String key = heap.pollFirst().key();
            earliest.remove(key);
            due.add(key);
        }
        return due;
    }

    public long nextMs() {
        return heap.isEmpty() ? NEVER : heap.first().deadlineMs();
    }
}
