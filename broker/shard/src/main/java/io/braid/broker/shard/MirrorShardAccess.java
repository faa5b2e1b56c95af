package io.braid.broker.shard;

import io.braid.broker.shard.append.AppendTask;
import io.braid.broker.shard.replica.CopyPosition;
import io.braid.broker.shard.replica.MetadataFence;
import io.braid.broker.shard.replica.PartitionCopy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Gives mirror links access to the shards that this broker leads. Thread-safe, and never blocks. Callbacks and futures
 * complete on a broker thread that must not be blocked, or immediately.
 *
 * <p>A leader checks its latest metadata immediately before it appends a copy. Each query names the shard's leader epoch
 * in the caller's image, and fails in any other epoch. If that image is also this broker's, and shows that a topic
 * accepts no copies, then no leader appends a copy after the response until the topic accepts them again.
 */
public record MirrorShardAccess(Shards shards) {
    /** A partition of a local topic. */
    public record Partition(Uuid topicId, int partition) {}

    /** A copied transaction in one partition. */
    public record Transaction(Uuid topicId, int partition, long producerId, long firstOffset) {}

    /** The response to a query. All errors are retriable, and come without values. */
    public record Result<T>(Errors error, List<T> values) {
        static <T> Result<T> failed(Errors error) {
            return new Result<>(error, List.of());
        }
    }

    /**
     * Appends changes of mirrored partitions, and runs {@code onDone} once each is committed or has failed. Calls from
     * one thread keep their order in each partition.
     *
     * @param fence the image in which the caller found the topics
     */
    public void append(int shardId, MetadataFence fence, List<PartitionCopy> copies, Runnable onDone) {
        shards.append(shardId, task(fence, copies, onDone));
    }

    /** Returns the task that {@link #append} submits. */
    public static AppendTask task(MetadataFence fence, List<PartitionCopy> copies, Runnable onDone) {
        return new AppendTask(
                copies.stream().map(copy -> copy.asAppend().fencedBy(fence)).toList(), true, onDone);
    }

    /**
     * Returns the committed positions of partitions, in the same order. Partitions that are not cached are read on
     * another thread and stay out of the cache. The shard thread needs about a millisecond per 2,000 partitions, so
     * request no more than a few thousand at a time.
     */
    public CompletableFuture<Result<CopyPosition>> positions(int shardId, int leaderEpoch, List<Partition> partitions) {
        return call(
                shardId,
                (host, respond, nowMs) -> new PositionLookup(host, partitions, respond).start(leaderEpoch, nowMs));
    }

    /**
     * Lists the copied transactions that are open in some topics, regardless of the number of partitions.
     *
     * @param topics tests a topic id; called on the shard thread
     */
    public CompletableFuture<Result<Transaction>> openTransactions(
            int shardId, int leaderEpoch, Predicate<Uuid> topics) {
        return call(
                shardId, (host, respond, nowMs) -> host.copies().openTransactions(leaderEpoch, topics, nowMs, respond));
    }

    /**
     * Aborts the transactions that {@link #openTransactions} would list, and returns them. Their partitions never
     * accept a copy again. A repeated call does not list the transactions that an earlier one has aborted.
     */
    public CompletableFuture<Result<Transaction>> abortTransactions(
            int shardId, int leaderEpoch, Predicate<Uuid> topics) {
        return call(
                shardId,
                (host, respond, nowMs) -> host.copies().abortTransactions(leaderEpoch, topics, nowMs, respond));
    }

    private <T> CompletableFuture<Result<T>> call(int shardId, ShardCall.Work<Result<T>> work) {
        return shards.open().call(shardId, Result.failed(Errors.NOT_LEADER_OR_FOLLOWER), work);
    }
}
