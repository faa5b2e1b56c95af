package io.braid.broker.shard;

import java.util.List;
import java.util.function.Function;

/** Gives readers access to the state of this broker's shards. Thread-safe. */
public interface ShardAccess {
    /**
     * Runs {@code look} and then {@code onDone} on the shard's thread. Runs only {@code onDone} if the shard is not on
     * this broker or its queue is full.
     */
    void read(int shardId, Shards.ShardRead look, Runnable onDone);

    /**
     * Like {@link #read}, for any number of items. Other work of the shard may run between the slices of a long list.
     *
     * @param look returns the read for one slice; a slice is skipped if the read cannot be submitted
     */
    <T> void readInSlices(int shardId, List<T> items, Function<List<T>, Shards.ShardRead> look, Runnable onDone);

    /** Like {@link #read}, but may use the calling thread if the shard's thread is idle. */
    void readInline(int shardId, Shards.ShardRead look, Runnable onDone);

    /** Like {@link #readInSlices} for removing registrations, which would leak if a full queue dropped the removal. */
    <T> void unregister(int shardId, List<T> items, Function<List<T>, Shards.ShardRead> removal, Runnable onDone);

    /** Returns whether the shard's log is damaged, and no other replica can repair it now. */
    default boolean isBeyondRepair(int shardId) {
        return false;
    }

    /** Removes one registration, even if the shard's queue is full. */
    default void unregister(int shardId, Shards.ShardRead removal) {
        unregister(shardId, List.of(removal), all -> removal, () -> {});
    }
}
