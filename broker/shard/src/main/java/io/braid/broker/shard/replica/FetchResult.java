package io.braid.broker.shard.replica;

import io.braid.log.config.FlushMode;
import io.braid.log.entry.EntryRun;
import io.braid.log.table.EpochEndLsn;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/**
 * A leader's response to a {@link ReplicaFetch}. Its holder owns its entries.
 *
 * @param error NONE on success. NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH or UNKNOWN_LEADER_EPOCH: the two
 *     brokers have different images, so retry after a metadata update or a backoff. STALE_BROKER_EPOCH: the follower's
 *     incarnation is outdated. OFFSET_OUT_OF_RANGE: the entries below {@code startLsn} are deleted, so copy a snapshot.
 *     It can also be KAFKA_STORAGE_ERROR
 * @param leaderId the shard's leader as the responding broker knows it, or -1
 * @param leaderEpoch the leader epoch as the responding broker knows it, or -1
 * @param commitLsn all entries below this LSN are committed
 * @param startLsn the start of the leader's log
 * @param endLsn the end of the leader's log at or shortly after the fetch; not transmitted over the network
 * @param divergence present if the follower has entries that the leader lacks: the leader's last epoch that is not
 *     above the follower's, and its end on the leader
 * @param entries the entries from {@code fetchLsn} on; empty after an error or a divergence
 * @param flush whether the follower must fsync the entries before it acknowledges them; empty if the leader does not say
 */
public record FetchResult(
        int shardId,
        Errors error,
        int leaderId,
        int leaderEpoch,
        long commitLsn,
        long startLsn,
        long endLsn,
        Optional<EpochEndLsn> divergence,
        EntryRun entries,
        Optional<FlushMode> flush) {
    public FetchResult {
        Objects.requireNonNull(error);
        Objects.requireNonNull(divergence);
        Objects.requireNonNull(entries);
    }

    /** Returns whether the leader accepted the follower's position, with or without entries. */
    public boolean matches() {
        return error == Errors.NONE && divergence.isEmpty();
    }

    /** Returns a copy with entries, and takes ownership of them. */
    public FetchResult with(EntryRun found) {
        return new FetchResult(
                shardId, error, leaderId, leaderEpoch, commitLsn, startLsn, endLsn, divergence, found, flush);
    }

    /** Returns a copy with an error instead of entries. */
    public FetchResult failed(Errors reason) {
        return new FetchResult(
                shardId,
                reason,
                leaderId,
                leaderEpoch,
                commitLsn,
                startLsn,
                endLsn,
                Optional.empty(),
                EntryRun.empty(entries.firstLsn()),
                flush);
    }
}
