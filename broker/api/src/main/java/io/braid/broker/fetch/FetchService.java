package io.braid.broker.fetch;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.shard.ReaderTrails;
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
 * @param consumer the identity under which the records that a connection misses are reported, or null without a connection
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
        ReaderTrails.Reader consumer,
        ReplicaSelector selector,
        Executor readers,
        ByteBufAllocator allocator,
        FetchLimits limits,
        FetchBudget budget,
        AtomicInteger waiting) {
    /** Returns the same service with a budget that also tracks the bytes held by one connection. */
    FetchService forConnection(Caller caller) {
        return new FetchService(
                shards,
                metadata,
                hasLiveSession,
                confirmLeader,
                names,
                skipped,
                SkippedRecords.newReader(caller),
                selector,
                readers,
                allocator,
                limits,
                budget.forConnection(caller.principal()),
                waiting);
    }

    ClusterImage image() {
        return metadata.image();
    }
}
