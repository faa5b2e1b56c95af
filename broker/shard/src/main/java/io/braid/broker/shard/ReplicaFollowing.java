package io.braid.broker.shard;

import io.braid.broker.shard.replica.FetchResult;
import io.braid.broker.shard.replica.FollowerPosition;
import io.braid.broker.shard.replica.ShardReplica;
import io.braid.log.SharedLog;
import io.braid.log.disk.LogFullException;
import io.braid.log.entry.CorruptRunException;
import java.io.IOException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The follower side of a shard's replica: it reports the fetch position and applies the leader's responses. Entries
 * that are corrupt or do not fit on the disk are fetched again; any other failure takes the shard offline. Owned by the
 * shard thread.
 */
final class ReplicaFollowing {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaFollowing.class);

    private final ShardHost host;
    private final SharedLog log;
    private final ShardReplica replica;
    private final FetchNotifier notifier;

    ReplicaFollowing(ShardHost host, SharedLog log, ShardReplica replica, FetchNotifier notifier) {
        this.host = host;
        this.log = log;
        this.replica = replica;
        this.notifier = notifier;
    }

    /** Returns the next fetch position. */
    FollowerPosition position() {
        if (host.offline()) {
            return FollowerPosition.failed(host.shardId(), Errors.KAFKA_STORAGE_ERROR);
        }
        FollowerPosition position = replica.position();
        // Fetching later entries cannot fill a hole in the middle of the log.
        boolean hole = log.lostEntries()
                .filter(lost -> lost.toLsn() > lost.fromLsn() && lost.fromLsn() < replica.nextLsn())
                .isPresent();
        return hole && position.error() == Errors.NONE ? position.failed(Errors.OFFSET_OUT_OF_RANGE) : position;
    }

    /**
     * Applies a leader's response and takes ownership of its entries. Returns the next fetch position, even if the
     * response was dropped.
     */
    FollowerPosition apply(FetchResult response, long nowMs) {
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
        if (fitted && replica.position().error() == Errors.OFFSET_OUT_OF_RANGE) {
            LOG.error(
                    "event=committed_entries_missing_at_leader shard={} leader={} epoch={} committed={} end={}",
                    host.shardId(),
                    response.leaderId(),
                    response.leaderEpoch(),
                    replica.commitLsn(),
                    replica.nextLsn());
        }
        host.onReplicated();
        return position();
    }
}
