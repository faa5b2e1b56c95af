package io.braid.client.consumer;

import io.braid.client.consumer.AssignedPartition.Stage;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The latest read error of each partition, waiting to be reported to the application. Guarded by the {@link Fetcher}'s
 * lock.
 */
final class ReadFailures {
    private final Map<AssignedPartition, RuntimeException> unreported = new LinkedHashMap<>();

    void put(AssignedPartition partition, RuntimeException reason) {
        unreported.put(partition, reason);
    }

    /** Discards a partition's error. */
    void forget(AssignedPartition partition) {
        unreported.remove(partition);
    }

    /**
     * Returns the oldest error, or null. A transient error is returned once. An error that requires a seek is returned
     * repeatedly, but only after the partition's buffered records have been read.
     */
    RuntimeException next() {
        var entries = unreported.entrySet().iterator();
        while (entries.hasNext()) {
            var entry = entries.next();
            if (entry.getKey().stage != Stage.FAILED) {
                entries.remove();
                return entry.getValue();
            }
            if (entry.getKey().chunks.isEmpty()) {
                return entry.getValue();
            }
        }
        return null;
    }

    /** Removes and returns the oldest error, even if it requires a seek. Returns null if there is none. */
    RuntimeException take() {
        RuntimeException first = next();
        unreported.values().remove(first);
        return first;
    }
}
