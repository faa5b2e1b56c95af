package io.braid.broker.shard.replica;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * When each follower last reached this broker. A follower sends a request at least once per fetch wait, so its silence reveals a
 * dead link once for all its shards, including idle ones. A leader without any follower cannot tell on which side the fault is, so this
 * class also passes its query to the other brokers, and their results back. Thread-safe.
 */
public final class FollowerContact {
    /** Allows for a round trip and for retransmissions. */
    private static final long GRACE_MS = 1000;

    /** Allows for the jitter of a healthy link. */
    private static final long JITTER_MS = 100;
    /** The lifetime of a query or a result, which ticks and heartbeats renew. */
    private static final long REPORT_MS = 1000;
    /** The default of {@code replica.fetch.wait.max.ms}, for followers that have never sent a request. */
    private static final long ASSUMED_WAIT_MS = 1000;

    private final Map<Integer, Contact> followers = new ConcurrentHashMap<>();
    private final Map<Integer, Long> missedMs = new ConcurrentHashMap<>();
    private final Map<Integer, Reach> reaches = new ConcurrentHashMap<>();

    private record Reach(List<Integer> brokerIds, long atMs) {}

    private record Contact(long maxWaitMs, AtomicLong lastMs) {}

    /** Records a request of a follower that allows the leader to park it for {@code maxWaitMs}. */
    public void onRequest(int brokerId, int maxWaitMs, long nowMs) {
        Contact known = followers.get(brokerId);
        if (known != null && known.maxWaitMs() == maxWaitMs) {
            known.lastMs().set(nowMs);
        } else {
            followers.put(brokerId, new Contact(maxWaitMs, new AtomicLong(nowMs)));
        }
    }

    /**
     * Returns whether a follower has stopped sending requests. One that has never sent any may still be starting.
     *
     * @param sinceMs the time since which the follower has had a reason to send them
     */
    boolean isSilent(int brokerId, long sinceMs, long nowMs) {
        return followers.containsKey(brokerId) && isLost(brokerId, sinceMs, nowMs);
    }

    /** Like {@link #isSilent}, but includes a follower that has never sent a request. */
    boolean isLost(int brokerId, long sinceMs, long nowMs) {
        return overdueMs(brokerId, sinceMs, nowMs) > GRACE_MS;
    }

    /** Returns whether a follower has missed a request, so that it may soon be silent. */
    boolean isOverdue(int brokerId, long sinceMs, long nowMs) {
        return overdueMs(brokerId, sinceMs, nowMs) > JITTER_MS;
    }

    private long overdueMs(int brokerId, long sinceMs, long nowMs) {
        Contact known = followers.get(brokerId);
        return known == null
                ? nowMs - sinceMs - ASSUMED_WAIT_MS
                : nowMs - Math.max(sinceMs, known.lastMs().get()) - known.maxWaitMs();
    }

    /** Records a follower of a shard whose in-sync followers are all overdue. */
    void onMissing(int brokerId, long nowMs) {
        missedMs.put(brokerId, nowMs);
    }

    /** Returns the followers that are to test their links to each other, in id order. */
    public List<Integer> missing(long nowMs) {
        missedMs.values().removeIf(atMs -> nowMs - atMs > REPORT_MS);
        return missedMs.keySet().stream().sorted().toList();
    }

    /** Records the brokers that another broker has just reached. */
    public void onReached(int brokerId, List<Integer> reached, long nowMs) {
        reaches.put(brokerId, new Reach(reached, nowMs));
    }

    boolean reaches(int from, int to, long nowMs) {
        Reach reach = reaches.get(from);
        return reach != null
                && nowMs - reach.atMs() <= REPORT_MS
                && reach.brokerIds().contains(to);
    }
}
