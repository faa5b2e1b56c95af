package io.braid.broker.fetch;

import io.braid.broker.handler.MetadataSource;
import io.braid.broker.shard.ShardAccess;
import io.braid.broker.view.SkippedRecords;
import io.braid.broker.view.TopicNames;
import io.braid.image.ClusterImage;
import io.netty.buffer.ByteBufAllocator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;

/**
 * The components that the fetches of all connections share. Thread-safe.
 *
 * @param hasLiveSession false while the controllers are unreachable, and may have elected other leaders
 * @param confirmLeader returns whether no other broker has replaced this one as the leader of a shard
 * @param names the topic name cache for view readers
 *
 * @param readers runs reads that may block on disk
 * @param waiting the number of rounds that are waiting for data, for metrics
 */
record FetchService(
        ShardAccess shards,
        MetadataSource metadata,
        BooleanSupplier hasLiveSession,
        IntFunction<CompletableFuture<Boolean>> confirmLeader,
        TopicNames names,
        SkippedRecords skipped,
        ReplicaSelector selector,
        Executor readers,
        ByteBufAllocator allocator,
        FetchLimits limits,
        FetchBudget budget,
        AtomicInteger waiting) {

    ClusterImage image() {
        return metadata.image();
    }
}
