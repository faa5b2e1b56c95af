package io.braid.broker.shard.replica;

/** An interest that is registered for many partitions of one topic, so that the fetcher needs no object for each. */
public interface TopicInterest extends FetchInterest {
    /** Names the partition that the following call of {@link #onData} or {@link #onChange} concerns. */
    void onPartition(int partition);
}
