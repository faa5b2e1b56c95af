package io.braid.broker.peer;

import io.braid.image.ClusterImage;

/**
 * Who decides whether an empty topic goes: the leader of a shard, in one of its attempts.
 *
 * @param attempt ascends while it leads
 */
public record Decider(int shardId, int leaderEpoch, long attempt) {

    /** Whether it leads no more: the controllers refuse whatever it may still ask for. */
    public boolean isOver(ClusterImage image) {
        return image.shard(shardId)
                .filter(shard -> shard.leaderEpoch() <= leaderEpoch)
                .isEmpty();
    }

    /** Whether the other attempt on the same topic is a later one, by this leader or by a successor. */
    public boolean isSupersededBy(Decider other) {
        return leaderEpoch == other.leaderEpoch ? attempt < other.attempt : leaderEpoch < other.leaderEpoch;
    }

    /** Whether this is the other one's attempt or a later one of the same leader. */
    public boolean isNotBefore(Decider other) {
        return shardId == other.shardId && leaderEpoch == other.leaderEpoch && attempt >= other.attempt;
    }
}
