package io.braid.broker.shard.replica;

import org.apache.kafka.common.protocol.Errors;

/**
 * The position for a follower's next {@link ReplicaFetch}. Immutable.
 *
 * @param error NONE if the follower can fetch. UNKNOWN_SERVER_ERROR: entries were corrupt, the disk was full, a
 *     flush is behind or the replica must first leave the ISR, so retry from here after a backoff. OFFSET_OUT_OF_RANGE: the log has a hole or the leader lacks entries that were
 *     committed here, so copy a snapshot. NOT_LEADER_OR_FOLLOWER (this broker does not follow the shard) or
 *     KAFKA_STORAGE_ERROR (its log is offline): stop fetching until instructed to follow again
 * @param leaderId the followed leader, or -1 if there is none
 * @param leaderEpoch the followed leader epoch, or -1 if the replica is not a follower
 * @param fetchLsn the end of the follower's log
 * @param lastEpoch the epoch of the follower's last entry, or -1 if its log is empty
 * @param ackLsn all entries below this LSN are as durable as their writes require
 */
public record FollowerPosition(
        int shardId, Errors error, int leaderId, int leaderEpoch, long fetchLsn, int lastEpoch, long ackLsn) {
    public static FollowerPosition failed(int shardId, Errors error) {
        return new FollowerPosition(shardId, error, -1, -1, 0, -1, 0);
    }

    public FollowerPosition failed(Errors reason) {
        return new FollowerPosition(shardId, reason, leaderId, leaderEpoch, fetchLsn, lastEpoch, ackLsn);
    }

    public boolean follows() {
        return error == Errors.NONE && leaderId >= 0;
    }

    /** Returns a fetch from this position. */
    public ReplicaFetch fetch(int brokerId, long brokerEpoch, int maxBytes) {
        return new ReplicaFetch(shardId, brokerId, brokerEpoch, leaderEpoch, fetchLsn, lastEpoch, ackLsn, maxBytes);
    }
}
