package io.braid.broker.peer;

import io.braid.image.ClusterImage;

/**
 * The shard leader that decides whether an empty topic is deleted, in one of its attempts.
 *
 * @param attempt the attempt number, which increases within a leader epoch
 */
public record DeletionOwner(int shardId, int leaderEpoch, long attempt) {

    /** Returns whether the owner has lost its leadership, in which case the controllers reject its commands. */
    public boolean isOver(ClusterImage image) {
        return image.shard(shardId)
                .filter(shard -> shard.leaderEpoch() <= leaderEpoch)
                .isEmpty();
    }

    /** Returns whether the other attempt on the same topic is a later one, by this leader or by a successor. */
    public boolean isSupersededBy(DeletionOwner other) {
        return leaderEpoch == other.leaderEpoch ? attempt < other.attempt : leaderEpoch < other.leaderEpoch;
    }

    /** Returns whether this is the same attempt as the other one, or a later attempt by the same leader. */
    public boolean isNotBefore(DeletionOwner other) {
        return shardId == other.shardId && leaderEpoch == other.leaderEpoch && attempt >= other.attempt;
    }
}
