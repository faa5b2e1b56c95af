package io.braid.broker.shard;

import io.braid.broker.shard.replica.FollowerPosition;
import io.braid.broker.shard.replica.ShardAssignment;

/**
 * Notifies the replication layer when a metadata image changes the leader that this broker follows for a shard.
 * {@link #onAssignment} is called in image order by one thread at a time, and {@link #acked} is called by shard threads.
 */
final class FollowNotifier {
    private final int brokerId;
    private volatile FollowListener listener = new NobodyFollows();

    FollowNotifier(int brokerId) {
        this.brokerId = brokerId;
    }

    void listener(FollowListener newListener) {
        listener = newListener;
    }

    /** Reports that more of a log is as durable as the {@code flush} setting requires. */
    void acked(FollowerPosition position) {
        listener.acked(position);
    }

    /**
     * Notifies the listener of an assignment change, if it affects following.
     *
     * @param before the previous assignment, or null if the shard did not involve this broker
     */
    void onAssignment(ShardAssignment before, ShardAssignment now) {
        boolean followed = before != null && before.followedBy(brokerId);
        boolean follows = now.followedBy(brokerId);
        if (follows) {
            boolean inSync = now.inSync().contains(brokerId);
            boolean same = followed
                    && before.leader() == now.leader()
                    && before.leaderEpoch() == now.leaderEpoch()
                    && before.inSync().contains(brokerId) == inSync;
            if (!same) {
                listener.follow(now.shardId(), now.leader(), now.leaderEpoch(), inSync);
            }
        } else if (followed) {
            listener.unfollow(now.shardId());
        }
    }

    /** The listener of a broker without a replication layer. */
    private static final class NobodyFollows implements FollowListener {
        @Override
        public void follow(int shardId, int leaderId, int leaderEpoch, boolean inSync) {}

        @Override
        public void unfollow(int shardId) {}
    }
}
