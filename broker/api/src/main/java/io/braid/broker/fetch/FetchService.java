package io.braid.broker.fetch;

import io.braid.broker.handler.MetadataSource;
import io.braid.broker.shard.ShardLooks;
import io.braid.broker.view.TopicNames;
import io.braid.image.ClusterImage;
import io.netty.buffer.ByteBufAllocator;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * What fetches of all connections share. Thread-safe.
 *
 * @param names for readers of views
 * @param readers runs reads that may wait for a disk
 * @param waiting rounds that wait for data, for metrics
 */
record FetchService(
        ShardLooks shards,
        MetadataSource metadata,
        TopicNames names,
        ReplicaSelector selector,
        Executor readers,
        ByteBufAllocator allocator,
        FetchLimits limits,
        FetchBudget budget,
        AtomicInteger waiting) {
    /** Returns the same service with a budget that also counts the records of one connection. */
    FetchService forConnection() {
        return new FetchService(
                shards, metadata, names, selector, readers, allocator, limits, budget.forConnection(), waiting);
    }

    ClusterImage image() {
        return metadata.image();
    }
}
