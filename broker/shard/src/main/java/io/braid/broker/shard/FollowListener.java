package io.braid.broker.shard;

import io.braid.broker.shard.replica.FollowerPosition;

/**
 * Receives the leader to follow for each shard. Unless a method says otherwise, it is called in image order by the
 * thread that applies images, and must not block. Work that a callback submits to {@link Shards} or
 * {@link ShardReplication} runs after the shard has applied the change.
 */
public interface FollowListener {
    /**
     * Starts following the shard's leader instead of the previous one. Also called if only the leader epoch or this
     * broker's ISR membership has changed.
     *
     * @param inSync whether this broker is in the ISR
     */
    void follow(int shardId, int leaderId, int leaderEpoch, boolean inSync);

    /**
     * Reports that more of the log has become as durable as the {@code flush} setting requires, when that happens
     * independently of applying a response. Called on the shard thread; must not block.
     */
    default void acked(FollowerPosition position) {}

    /** Stops following the shard, because it has no leader, or this broker leads it or is not a replica. */
    void unfollow(int shardId);
}
