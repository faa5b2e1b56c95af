package io.braid.broker.replication;

import io.braid.broker.peer.ReplicaFetchRequest.Position;
import io.braid.broker.shard.replica.FollowerPosition;

/** One shard in a {@link FetchLane}. Owned by the lane. */
final class FollowedShard {
    /** The state of a shard in its lane. */
    enum State {
        /** The lane is querying the shard's fetch position. */
        LOCATING,
        /** The leader knows the fetch position or is about to receive it. */
        FETCHING,
        /** The leader rejected the fetch, or the shard must be copied. Fetching resumes after a backoff or the copy. */
        WAITING
    }

    final int shardId;
    final int leaderEpoch;
    State state = State.LOCATING;
    int attempt;
    long fetchLsn;
    int lastEpoch;
    long ackLsn;

    /** Whether the position must be sent to the leader. */
    boolean dirty;

    FollowedShard(int shardId, int leaderEpoch) {
        this.shardId = shardId;
        this.leaderEpoch = leaderEpoch;
    }

    /** Starts a new attempt from a position. Responses to earlier attempts are ignored. */
    void startFrom(FollowerPosition position, int newAttempt) {
        state = State.FETCHING;
        attempt = newAttempt;
        fetchLsn = position.fetchLsn();
        lastEpoch = position.lastEpoch();
        ackLsn = position.ackLsn();
    }

    Position position() {
        return new Position(shardId, attempt, leaderEpoch, fetchLsn, lastEpoch, ackLsn);
    }
}
