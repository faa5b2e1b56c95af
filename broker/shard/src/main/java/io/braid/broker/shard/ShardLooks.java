package io.braid.broker.shard;

/** Gives readers access to the state of this broker's shards. Thread-safe. */
public interface ShardLooks {
    /**
     * Runs {@code look} and then {@code onDone} on the shard's thread. Runs only {@code onDone} if the shard is not on
     * this broker or its queue is full.
     */
    void look(int shardId, Shards.ShardLook look, Runnable onDone);

    /** Like {@link #look}, but may use the calling thread if the shard's thread is idle. */
    default void glance(int shardId, Shards.ShardLook look, Runnable onDone) {
        look(shardId, look, onDone);
    }
}
