package io.braid.broker.quota;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What topics have stored together, by prefix: the sum of what each broker leads. Knows no clock and no other broker. Owned by whoever
 * holds its lock.
 */
final class StoredTotals {
    /** What a broker said longer ago is not known any more. */
    static final long OLD_MS = 60_000;

    private record Report(Map<String, Long> bytes, long atMs) {}

    private final Map<Integer, Report> reports = new HashMap<>();
    private final Map<String, Long> sums = new HashMap<>();

    /** Takes what a broker leads, in place of what it said before. */
    void report(int broker, Map<String, Long> bytes, long nowMs) {
        forget(broker);
        reports.put(broker, new Report(Map.copyOf(bytes), nowMs));
        bytes.forEach((prefix, size) -> sums.merge(prefix, size, Long::sum));
    }

    /**
     * The sums over these brokers; what others said is forgotten.
     *
     * @return empty while one of them has said nothing, or nothing for long
     */
    Optional<Map<String, Long>> of(Set<Integer> brokers, long nowMs) {
        Set<Integer> gone = new HashSet<>(reports.keySet());
        gone.removeAll(brokers);
        gone.forEach(this::forget);
        boolean complete = reports.size() == brokers.size()
                && reports.values().stream().allMatch(report -> nowMs - report.atMs() <= OLD_MS);
        return complete ? Optional.of(Map.copyOf(sums)) : Optional.empty();
    }

    private void forget(int broker) {
        Report before = reports.remove(broker);
        if (before != null) {
            before.bytes().forEach((prefix, size) -> sums.merge(prefix, -size, Long::sum));
            before.bytes().keySet().forEach(prefix -> sums.remove(prefix, 0L));
        }
    }
}
