package io.braid.chaos.check;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Statistics and anomalies of a history.
 *
 * @param sent the number of records sent
 * @param acked the number of acknowledged records
 * @param withoutOffset the number of records acknowledged as duplicates, without an offset
 * @param failed the number of sends that definitely failed
 * @param unknown the number of sends with an unknown outcome
 * @param read the number of records that all readers received
 * @param polls the number of polls that returned records
 * @param commits the number of acknowledged offset commits
 * @param longestPauseMs the longest time between two acknowledgments per partition, since the first fault or in the
 *     entire run if it had no faults
 * @param pausedAtMs the start of that pause per partition
 * @param calmPauseMs the longest pause of any partition before the first fault
 * @param errors client error counts by message, since the first fault or in the entire run if it had no faults
 * @param calmErrors client error counts before the first fault
 * @param mix operations of the feature mix by kind, and the records that retention and compaction removed; empty
 *     without the mix
 * @param anomalies the count of each anomaly; empty if the history is valid
 * @param examples the first few instances of each anomaly
 */
public record CheckReport(
        long sent,
        long acked,
        long withoutOffset,
        long failed,
        long unknown,
        long read,
        long polls,
        long commits,
        Map<Integer, Long> longestPauseMs,
        Map<Integer, Long> pausedAtMs,
        long calmPauseMs,
        Map<String, Long> errors,
        Map<String, Long> calmErrors,
        Map<String, Long> mix,
        Map<Anomaly, Long> anomalies,
        Map<Anomaly, List<String>> examples) {
    public CheckReport {
        longestPauseMs = new TreeMap<>(longestPauseMs);
        pausedAtMs = new TreeMap<>(pausedAtMs);
        errors = new TreeMap<>(errors);
        calmErrors = new TreeMap<>(calmErrors);
        mix = new TreeMap<>(mix);
        anomalies = new TreeMap<>(anomalies);
        examples = new TreeMap<>(examples);
    }

    /** The longest pause of any partition, in milliseconds. */
    public long longestPauseOfAllMs() {
        return longestPauseMs.values().stream().mapToLong(ms -> ms).max().orElse(0);
    }

    /** Whether the history has no anomalies. */
    public boolean valid() {
        return anomalies.isEmpty();
    }
}
