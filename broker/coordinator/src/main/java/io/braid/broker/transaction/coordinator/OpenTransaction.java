package io.braid.broker.transaction.coordinator;

import io.braid.broker.coordinator.DeadlineHeap;
import io.braid.broker.transaction.Participant;
import io.braid.image.ClusterImage;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.limit.RetryDelay;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The transient state of an open or completing transaction, which is lost when the coordinator moves. Idle
 * transactional ids have none. Owned by the core's thread.
 */
final class OpenTransaction {
    /** The maximum time that a request waits for the previous transaction to complete. */
    static final long MAX_WAIT_MS = 2000;

    /** How long a transaction waits for shards without a leader before it completes with {@link DeferredMarker}s. */
    static final long DEFER_AFTER_MS = 10_000;

    private static final long FIRST_RETRY_MS = 100;
    private static final long MAX_RETRY_MS = 2000;

    private record Waiting(TransactionRequest request, long untilMs) {}

    private final long stamp;
    private final List<Waiting> waiting = new ArrayList<>();
    /** The participants that have not acknowledged the outcome yet. */
    private final Set<Participant> unacknowledged = new LinkedHashSet<>();
    /** The unacknowledged participants that need a retry. */
    private final Set<Participant> failed = new LinkedHashSet<>();

    private long retryAtMs = DeadlineHeap.NEVER;
    private int retries;
    private long deferAtMs = DeadlineHeap.NEVER;
    private long latestTimeoutMs = DeadlineHeap.NEVER;

    OpenTransaction(long stamp) {
        this.stamp = stamp;
    }

    long stamp() {
        return stamp;
    }

    /** Limits the timeout of a transaction that started under a coordinator whose clock was ahead. */
    void timeOutBy(long deadlineMs) {
        latestTimeoutMs = deadlineMs;
    }

    long latestTimeoutMs() {
        return latestTimeoutMs;
    }

    void await(TransactionRequest request, long nowMs) {
        waiting.add(new Waiting(request, nowMs + MAX_WAIT_MS));
    }

    /** Removes and returns all waiting requests. */
    List<TransactionRequest> takeWaiting() {
        return takeTimedOut(DeadlineHeap.NEVER);
    }

    /** Removes and returns the requests whose wait has timed out. */
    List<TransactionRequest> takeTimedOut(long nowMs) {
        List<TransactionRequest> taken = new ArrayList<>();
        waiting.removeIf(one -> one.untilMs() <= nowMs && taken.add(one.request()));
        return taken;
    }

    void awaitMarkers(Collection<Participant> participants, long nowMs) {
        unacknowledged.addAll(participants);
        deferAtMs = nowMs + DEFER_AFTER_MS;
    }

    /** Records the participants' responses, and schedules a retry with backoff for those that failed. */
    void onMarkerResults(Collection<Participant> ended, Collection<Participant> notYet, long nowMs) {
        ended.forEach(unacknowledged::remove);
        ended.forEach(failed::remove);
        for (Participant one : notYet) {
            if (unacknowledged.contains(one)) {
                failed.add(one);
            }
        }
        if (!failed.isEmpty() && retryAtMs == DeadlineHeap.NEVER) {
            retryAtMs = nowMs + RetryDelay.after(retries++, FIRST_RETRY_MS, MAX_RETRY_MS);
        }
    }

    boolean allHaveEnded() {
        return unacknowledged.isEmpty();
    }

    /** Returns the unacknowledged participants if they are overdue and are all leaderless shards; otherwise none. */
    List<Participant> deferrable(ClusterImage image, long nowMs) {
        boolean defer = nowMs >= deferAtMs
                && unacknowledged.stream().allMatch(participant -> isLeaderlessShard(participant, image));
        return defer ? List.copyOf(unacknowledged) : List.of();
    }

    private static boolean isLeaderlessShard(Participant participant, ClusterImage image) {
        return participant.kind() == Participant.Kind.SHARD
                && image.shard(participant.id())
                        .filter(shard -> shard.leader() == ShardImage.NO_LEADER)
                        .isPresent();
    }

    /** Removes and returns the participants whose retry is due. */
    List<Participant> takeRetries(long nowMs) {
        if (retryAtMs > nowMs) {
            return List.of();
        }
        retryAtMs = DeadlineHeap.NEVER;
        List<Participant> taken = List.copyOf(failed);
        failed.clear();
        return taken;
    }

    /** Returns the next retry or wait deadline. This excludes the transaction timeout. */
    long nextDeadlineMs() {
        long next = retryAtMs;
        for (Waiting one : waiting) {
            next = Math.min(next, one.untilMs());
        }
        return next;
    }
}
