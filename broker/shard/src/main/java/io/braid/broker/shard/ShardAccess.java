package io.braid.broker.shard;

/** Gives readers access to the state of this broker's shards. Thread-safe. */
public interface ShardAccess {
    /**
     * Runs {@code look} and then {@code onDone} on the shard's thread. Runs only {@code onDone} if the shard is not on
     * this broker or its queue is full.
     */
    void read(int shardId, Shards.ShardRead look, Runnable onDone);

    /** Like {@link #read}, but may use the calling thread if the shard's thread is idle. */
    default void readInline(int shardId, Shards.ShardRead look, Runnable onDone) {
        read(shardId, look, onDone);
    }
}
