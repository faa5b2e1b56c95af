package io.braid.broker.shard;

import io.braid.broker.shard.replica.ShardAssignment;
import java.util.function.Supplier;

/**
 * Notifies the replication layer when a metadata image changes the leader that this broker follows for a shard.
 * {@link #onAssignment} is called in image order by one thread at a time.
 */
final class FollowNotifier {
    private final int brokerId;
    private final Supplier<FollowListener> listener;

    FollowNotifier(int brokerId, Supplier<FollowListener> listener) {
        this.brokerId = brokerId;
        this.listener = listener;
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
                listener.get().follow(now.shardId(), now.leader(), now.leaderEpoch(), inSync);
            }
        } else if (followed) {
            listener.get().unfollow(now.shardId());
        }
    }
}
