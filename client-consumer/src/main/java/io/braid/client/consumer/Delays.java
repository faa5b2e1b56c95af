package io.braid.client.consumer;

import java.util.PriorityQueue;

/**
 * Tracks partitions that are backing off from fetches and lookups after an error. The backoff grows with each
 * consecutive error. Guarded by the {@link Fetcher}'s lock.
 */
final class Delays {
    private final FetchSettings settings;
    private final FetchSessions sessions;
    private final PriorityQueue<Delay> delays =
            new PriorityQueue<>((a, b) -> Long.compare(a.untilNs() - b.untilNs(), 0)); // may contain obsolete entries

    /** A partition's backoff, which may have been superseded. */
    private record Delay(AssignedPartition partition, long untilNs) {}

    Delays(FetchSettings settings, FetchSessions sessions) {
        this.settings = settings;
        this.sessions = sessions;
    }

    void delay(AssignedPartition partition, long nowNs) {
        partition.failures = Math.min(partition.failures + 1, 30);
        long pauseNs = Math.min(
                settings.retryBackoffMaxNs(), settings.retryBackoffNs() << Math.min(20, partition.failures - 1));
        partition.delayed = true;
        partition.notBeforeNs = nowNs + pauseNs;
        delays.add(new Delay(partition, partition.notBeforeNs));
        sessions.place(partition, nowNs);
    }

    /**
     * Resumes the partitions whose backoff has expired. Returns the nanoseconds until the next expiry, or
     * {@link Long#MAX_VALUE} if there is none.
     */
    long tick(long nowNs) {
        for (Delay next = delays.peek(); next != null && next.untilNs() - nowNs <= 0; next = delays.peek()) {
            delays.remove();
            AssignedPartition partition = next.partition();
            if (partition.delayed && partition.notBeforeNs == next.untilNs()) {
                partition.delayed = false;
                sessions.place(partition, nowNs);
            }
        }
        return delays.isEmpty() ? Long.MAX_VALUE : delays.peek().untilNs() - nowNs;
    }
}
