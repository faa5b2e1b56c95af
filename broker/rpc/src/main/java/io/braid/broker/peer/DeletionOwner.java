package io.braid.broker.peer;

import io.braid.image.ClusterImage;

/**
 * Identifies one attempt to delete an empty topic, and the shard leader (the owner) that runs the attempt and decides
 * whether the topic is deleted.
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
