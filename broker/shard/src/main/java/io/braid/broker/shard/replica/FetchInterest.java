package io.braid.broker.shard.replica;

/** A fetcher's subscription to the updates of one partition. Called on the shard thread; must not block. */
public interface FetchInterest {
    /** The partition number that registers an interest in all partitions of a topic. */
    int ALL_PARTITIONS = Integer.MIN_VALUE;

    /** Called instead of {@link #onData} for an interest in {@link #ALL_PARTITIONS}. */
    default void onPartitionData(int storedAs, int bytes) {
        onData(bytes);
    }

    /** Called when {@code bytes} more of the partition become visible to consumers. */
    void onData(int bytes);

    /** Called instead of {@link #onData} for the reader of a view, with the id of any topic in the shard. */
    default void onShardData(long topicIdMsb, long topicIdLsb, int storedAs, int bytes) {
        onData(bytes);
    }

    /** Called when the partition's leader changes or it is deleted, so that a waiting fetch checks again. */
    void onChange();
}
