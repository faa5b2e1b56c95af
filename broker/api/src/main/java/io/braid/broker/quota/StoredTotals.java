package io.braid.broker.quota;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The cluster's stored bytes by prefix, summed over the brokers' reports. Callers must synchronize on it. */
final class StoredTotals {
    /** Reports older than this are considered missing. */
    static final long MAX_REPORT_AGE_MS = 60_000;

    private record Report(Map<String, Long> bytes, long atMs) {}

    private final Map<Integer, Report> reports = new HashMap<>();
    private final Map<String, Long> sums = new HashMap<>();

    /** Replaces a broker's report. */
    void report(int broker, Map<String, Long> bytes, long nowMs) {
        remove(broker);
        reports.put(broker, new Report(Map.copyOf(bytes), nowMs));
        bytes.forEach((prefix, size) -> sums.merge(prefix, size, Long::sum));
    }

    /**
     * Returns the totals of these brokers, and discards the reports of others.
     *
     * @return empty if a report is missing or too old
     */
    Optional<Map<String, Long>> of(Set<Integer> brokers, long nowMs) {
        Set<Integer> removed = new HashSet<>(reports.keySet());
        removed.removeAll(brokers);
        removed.forEach(this::remove);
        boolean complete = reports.size() == brokers.size()
                && reports.values().stream().allMatch(report -> nowMs - report.atMs() <= MAX_REPORT_AGE_MS);
        return complete ? Optional.of(Map.copyOf(sums)) : Optional.empty();
    }

    private void remove(int broker) {
        Report before = reports.remove(broker);
        if (before != null) {
            before.bytes().forEach((prefix, size) -> sums.merge(prefix, -size, Long::sum));
            before.bytes().keySet().forEach(prefix -> sums.remove(prefix, 0L));
        }
    }
}
