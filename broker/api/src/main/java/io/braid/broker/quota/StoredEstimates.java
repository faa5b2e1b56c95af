package io.braid.broker.quota;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Estimates the stored bytes of each limited prefix as its last cluster total plus this broker's writes since. Thread-safe. */
final class StoredEstimates {
    private final Map<String, AtomicLong> bytes = new ConcurrentHashMap<>();

    long of(String prefix) {
        AtomicLong estimate = bytes.get(prefix);
        return estimate == null ? 0 : estimate.get();
    }

    void add(String prefix, long more) {
        bytes.computeIfAbsent(prefix, none -> new AtomicLong()).addAndGet(more);
    }

    Map<String, Long> snapshot() {
        Map<String, Long> copy = new HashMap<>();
        bytes.forEach((prefix, estimate) -> copy.put(prefix, estimate.get()));
        return copy;
    }

    /** Replaces the estimates of a snapshot with the totals, and keeps later writes. Calls must not overlap. */
    void correct(Map<String, Long> snapshot, Map<String, Long> totals, Set<String> limited) {
        bytes.keySet().retainAll(limited);
        limited.forEach(prefix -> add(prefix, totals.getOrDefault(prefix, 0L) - snapshot.getOrDefault(prefix, 0L)));
    }
}
