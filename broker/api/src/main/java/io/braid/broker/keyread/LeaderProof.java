package io.braid.broker.keyread;

import io.braid.broker.handler.LeaderEpochs;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.LongPredicate;

/**
 * Keeps a replaced leader from serving reads by key, which would omit the records that its successor has acknowledged.
 * Recent metadata is the usual proof and costs nothing. Otherwise the followers confirm the leader, so reads continue
 * without the controllers. Thread-safe.
 *
 * @param isRecent returns whether the controllers have just confirmed that a metadata version is the newest
 * @param confirmLeader returns whether the followers of a shard confirm this leader within a number of milliseconds
 */
public record LeaderProof(LongPredicate isRecent, BiFunction<Integer, Long, CompletableFuture<Boolean>> confirmLeader) {
    /** Completes on any thread with whether this broker still led all the shards after this call. */
    CompletableFuture<Boolean> confirm(List<ShardRead> shards) {
        CompletableFuture<Boolean> all = CompletableFuture.completedFuture(true);
        for (ShardRead shard : shards) {
            all = all.thenCombine(
                    confirmLeader.apply(shard.shardId(), (long) LeaderEpochs.MAX_WAIT_MS), Boolean::logicalAnd);
        }
        return all;
    }
}
