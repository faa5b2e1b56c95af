package io.braid.broker.shard;

import io.braid.broker.shard.component.LoadQueue;
import io.braid.broker.shard.component.ShardComponent;
import io.braid.broker.shard.read.FetchNotifier;
import io.braid.broker.shard.replica.FetchResult;
import io.braid.broker.shard.replica.FollowerPosition;
import io.braid.controller.ReplicaLog;
import io.braid.log.config.FlushMode;
import io.braid.log.disk.LogFullException;
import io.braid.log.entry.CorruptRunException;
import io.braid.log.entry.EntryRun;
import io.braid.log.entry.LostEntries;
import io.braid.log.entry.RunRows;
import io.braid.log.table.EpochEndLsn;
import io.braid.log.table.RowPrefetch;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The follower side of a shard's replica: it reports the fetch position and applies the leader's responses. Entries
 * that are corrupt or do not fit on the disk are fetched again; any other failure takes the shard offline. Owned by the
 * shard thread.
 *
 * <p>Responses wait in order while a reader thread loads the rows of their entries. While the shard's flushes are
 * behind, entries are dropped and fetched again after a backoff. The commit LSN of such a response still applies,
 * because the flush may be waiting for it.
 */
final class ReplicaFollowing extends ShardComponent<ShardHost> {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaFollowing.class);

    private final FetchNotifier notifier;
    private final LoadQueue<Received> loading;
    private volatile boolean refusing;
    private boolean missedErasure;

    /** @param deferred whether the response's entries were dropped to wait for a flush */
    private record Received(FetchResult response, boolean deferred, Consumer<FollowerPosition> next) {}

    ReplicaFollowing(ShardHost host, FetchNotifier notifier) {
        super(host);
        this.notifier = notifier;
        this.loading = new LoadQueue<>(host::readRows, this::onLoaded);
    }

    /** Sets whether the log may hold erased records. It then rejoins the ISR only as a copy of the leader's. */
    void missedErasure(boolean missed) {
        missedErasure = missed;
    }

    /** Returns the next fetch position. */
    FollowerPosition position() {
        if (host.offline()) {
            return FollowerPosition.failed(host.shardId(), Errors.KAFKA_STORAGE_ERROR);
        }
        FollowerPosition position = replica.position();
        if (host.awaitsWithdrawal() && position.error() == Errors.NONE) {
            // A log that has continued looks intact after a restart, although it may still lack committed entries.
            return position.failed(Errors.UNKNOWN_SERVER_ERROR);
        }
        // Fetching later entries cannot fill a hole in the middle of the log.
        boolean copies = (hasGap() && !toleratesGap())
                || ((host.wantsCopy() || missedErasure) && !replica.electable() && position.follows());
        return copies && position.error() == Errors.NONE ? position.failed(Errors.OFFSET_OUT_OF_RANGE) : position;
    }

    /** See {@link ShardReplication#describeLog}. */
    Optional<ReplicaLog> describeLog() {
        return host.offline()
                ? Optional.empty()
                : replica.describeLog(hasGap())
                        .map(described -> described
                                .with(loss(), log.lacksCommittedEntries() ? log.markedCommitLsn() : 0)
                                .tolerating(toleratesGap() ? gapEndLsn() : 0));
    }

    /**
     * If the tables include a gap's entries, the log reuses no offsets, so it may continue while no replica can repair it. It must
     * not join an intact leader's ISR, because it could then replace that leader.
     */
    private boolean toleratesGap() {
        return log.damage().areTablesComplete()
                && log.damage().isBeyondRepair()
                && !log.lacksCommittedEntries()
                && (replica.electable() || log.damage().lacksIntactLeader(replica.leaderEpoch()));
    }

    private ReplicaLog.Loss loss() {
        if (log.lacksCommittedEntries()) {
            return ReplicaLog.Loss.CERTAIN;
        }
        boolean whole = log.lostEntries().isEmpty() && context.config().flush() == FlushMode.GROUP;
        return whole ? ReplicaLog.Loss.NONE : ReplicaLog.Loss.POSSIBLE;
    }

    private boolean hasGap() {
        return gapEndLsn() > 0;
    }

    /** Returns the end of the entries that are missing before the end of the log, or 0. */
    long gapEndLsn() {
        return log.lostEntries()
                .filter(lost -> lost.toLsn() > lost.fromLsn() && lost.fromLsn() < replica.nextLsn())
                .map(LostEntries::toLsn)
                .orElse(0L);
    }

    /** Returns why the log is not a complete replica of the leader's, or "". */
    String problem() {
        if (host.offline()) {
            return "the log is offline";
        }
        if (replica.refusesLeader()) {
            return "it has committed records that the leader lacks";
        }
        return log.lacksCommittedEntries()
                ? log.lostEntries().map(LostEntries::reason).orElse("")
                : log.damage().describe();
    }

    void tick() {
        if (refusing != replica.refusesLeader()) {
            refusing = replica.refusesLeader();
        }
    }

    /** Returns whether the replica has recently refused to discard committed entries. Any thread. */
    boolean isRefusing() {
        return refusing;
    }

    /**
     * Applies a leader's response, now or later, and takes ownership of its entries.
     *
     * @param next receives the next fetch position, even if the response was dropped
     */
    void apply(FetchResult response, Consumer<FollowerPosition> next, long nowMs) {
        RowPrefetch rows = log.prefetch();
        EntryRun entries = response.entries();
        boolean appends = !host.offline() && replica.isFollower() && !entries.isEmpty();
        boolean deferred = appends && log.isFlushBehind();
        if (deferred) {
            context.counters().deferredFetches().increment();
            entries.release();
            entries = EntryRun.empty(entries.firstLsn());
        } else if (appends) {
            try {
                entries = entries.contiguous();
            } catch (IOException e) {
                host.goOffline(e);
                next.accept(position());
                return;
            }
            RunRows.addTo(rows, entries.buffer());
            rows.tryLoad();
        }
        loading.add(new Received(response.with(entries), deferred, next), rows, nowMs);
    }

    private void onLoaded(Received received, long nowMs) {
        FollowerPosition position = append(received.response(), nowMs);
        boolean backOff = received.deferred() && position.error() == Errors.NONE;
        received.next().accept(backOff ? position.failed(Errors.UNKNOWN_SERVER_ERROR) : position);
    }

    /** Drops the responses that wait for rows, because the log is about to be closed or has failed. */
    void dropWaiting() {
        loading.cancel(received -> {
            received.response().entries().release();
            received.next().accept(position());
        });
    }

    private FollowerPosition append(FetchResult response, long nowMs) {
        if (host.offline()) {
            response.entries().release();
            return position();
        }
        boolean fitted = replica.position().error() == Errors.NONE;
        try {
            if (replica.apply(response, nowMs)) {
                LOG.info(
                        "event=truncated shard={} to={} epoch={}",
                        host.shardId(),
                        replica.nextLsn(),
                        response.leaderEpoch());
                notifier.onTruncated();
                if (hasGap()) {
                    host.onLostEntries();
                }
            }
        } catch (CorruptRunException | LogFullException e) {
            LOG.warn("event=replica_append_refused shard={} reason=\"{}\"", host.shardId(), e.getMessage());
            if (e instanceof LogFullException) {
                host.onFull(nowMs);
            }
            return position().failed(Errors.UNKNOWN_SERVER_ERROR);
        } catch (IOException | RuntimeException e) {
            host.goOffline(e);
            return position();
        }
        if (fitted && replica.position().error() != Errors.NONE) {
            logMisfit(response.divergence().orElseThrow());
        }
        host.onReplicated();
        return position();
    }

    /** A log that cannot replay its entries is also replaced if only its uncommitted tail diverges, which loses nothing. */
    private void logMisfit(EpochEndLsn leaders) {
        long committedLsn = replica.provenCommitLsn();
        if (replica.truncationPoint(leaders) >= committedLsn) {
            LOG.warn("event=replica_replacing shard={}", host.shardId());
            return;
        }
        LOG.error(
                "event=committed_entries_missing_at_leader shard={} leader={} epoch={} committed={} end={} action={}",
                host.shardId(),
                replica.position().leaderId(),
                replica.leaderEpoch(),
                committedLsn,
                replica.nextLsn(),
                replica.refusesLeader() ? "keep" : "replace");
    }
}
