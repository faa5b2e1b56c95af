package io.braid.broker.shard.replica;

import io.braid.image.placement.ShardImage;
import io.braid.log.entry.EntryRun;
import io.braid.log.table.EpochEndLsn;
import io.braid.log.table.EpochTable;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/**
 * Computes the response to a follower's fetch: whether its log matches this one, where it diverges, or why the fetch is
 * rejected. Has no side effects. Owned by the shard thread.
 */
record FetchResponder(int shardId, ShardStore store, RequiredFlush flush) {
    /**
     * Returns whether the fetch is valid and the follower's position matches this log.
     *
     * @param leader null unless this broker leads
     */
    boolean matches(LeaderState leader, ShardAssignment assignment, ReplicaFetch fetch) {
        return validate(leader, assignment, fetch) == Errors.NONE
                && divergence(assignment, fetch).isEmpty();
    }

    /**
     * Returns the response without entries. {@link #hasEntriesFor} determines whether to add them.
     *
     * @param leader null unless this broker leads
     * @param assignment the latest assignment, or null if there is none
     */
    FetchResult respond(LeaderState leader, ShardAssignment assignment, long commitLsn, ReplicaFetch fetch) {
        Errors error = validate(leader, assignment, fetch);
        Optional<EpochEndLsn> divergence = error == Errors.NONE ? divergence(assignment, fetch) : Optional.empty();
        long startLsn = store.startLsn();
        boolean copies = fetch.fetchLsn() < startLsn || (fetch.fetchLsn() == 0 && store.prefersSnapshot());
        if (error == Errors.NONE && divergence.map(this::isGuess).orElse(copies)) {
            error = Errors.OFFSET_OUT_OF_RANGE;
            divergence = Optional.empty();
        }
        return new FetchResult(
                shardId,
                error,
                assignment == null ? ShardImage.NO_LEADER : assignment.leader(),
                assignment == null ? ShardReplica.NO_EPOCH : assignment.leaderEpoch(),
                commitLsn,
                startLsn,
                store.nextLsn(),
                divergence,
                EntryRun.empty(fetch.fetchLsn()),
                Optional.of(flush.from(fetch.fetchLsn())));
    }

    /** Returns whether the response should include the entries from {@code fetchLsn} on. */
    boolean hasEntriesFor(ReplicaFetch fetch, FetchResult response) {
        return response.matches() && fetch.maxBytes() > 0 && fetch.fetchLsn() < store.nextLsn();
    }

    /** Returns whether a divergence lies among deleted entries whose epochs this log has forgotten. */
    private boolean isGuess(EpochEndLsn end) {
        EpochTable epochs = store.epochs();
        if (end.leaderEpoch() < 0) {
            return (epochs.size() == 0 ? store.nextLsn() : epochs.startLsn(0)) > 0;
        }
        return epochs.isInexact(end.leaderEpoch());
    }

    /** Every replica serves the others in an epoch without an ISR; see {@link LogComparison}. */
    private Errors validate(LeaderState leader, ShardAssignment assignment, ReplicaFetch fetch) {
        if (leader == null) {
            boolean compares = assignment != null
                    && assignment.inSync().isEmpty()
                    && assignment.leaderEpoch() == fetch.leaderEpoch();
            return compares ? Errors.NONE : Errors.NOT_LEADER_OR_FOLLOWER;
        }
        Errors error = leader.validate(fetch);
        if (error == Errors.NONE && fetch.lastEpoch() == ReplicaFetch.CONTINUES) {
            boolean continues = leader.matched(fetch) && fetch.fetchLsn() <= store.nextLsn();
            return continues ? Errors.NONE : Errors.UNKNOWN_LEADER_EPOCH;
        }
        return error;
    }

    /**
     * Detects a divergence from the epoch table (KIP-595). An inexact epoch proves nothing about a deleted entry, but that entry was
     * committed, so the in-sync replicas have it. Any other follower copies the log, and thereby gets an entry of the leader's epoch.
     */
    private Optional<EpochEndLsn> divergence(ShardAssignment assignment, ReplicaFetch fetch) {
        if (fetch.lastEpoch() == ReplicaFetch.CONTINUES || fetch.fetchLsn() == 0) {
            return Optional.empty();
        }
        EpochEndLsn end = store.epochs().endOf(fetch.lastEpoch(), store.nextLsn());
        boolean same = end.leaderEpoch() == fetch.lastEpoch() && fetch.fetchLsn() <= end.endLsn();
        boolean unproven = store.epochs().isInexact(fetch.lastEpoch())
                && fetch.fetchLsn() <= store.startLsn()
                && !assignment.inSync().contains(fetch.brokerId());
        return same && !unproven ? Optional.empty() : Optional.of(end);
    }
}
