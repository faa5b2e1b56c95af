package io.braid.broker.coordinator;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * When which part of a core's state wants to be woken. A deadline that moves later stays where it was until then, so that a heartbeat costs
 * nothing here. Owned by the core's thread.
 */
public final class DeadlineHeap {
    /** A deadline of who waits for nothing. */
    public static final long NEVER = Long.MAX_VALUE;

    private record Entry(long deadlineMs, String key) {}

    private final TreeSet<Entry> heap =
            new TreeSet<>(Comparator.comparingLong(Entry::deadlineMs).thenComparing(Entry::key));
    private final Map<String, Long> earliest = new HashMap<>();

    /** It wants to be woken at {@code deadlineMs}, or need not be at {@link #NEVER}. */
    public void want(String key, long deadlineMs) {
        Long known = earliest.get(key);
        if (deadlineMs != NEVER && (known == null || deadlineMs < known)) {
            forget(key);
            earliest.put(key, deadlineMs);
            heap.add(new Entry(deadlineMs, key));
        }
    }

    /** Removes the deadline of a key, so that deleted state holds no memory here. */
    public void forget(String key) {
        Long known = earliest.remove(key);
        if (known != null) {
            heap.remove(new Entry(known, key));
        }
    }

    /** Takes out those whose time has come; each wants anew afterwards. */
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
