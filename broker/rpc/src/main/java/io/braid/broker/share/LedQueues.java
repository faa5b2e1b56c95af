package io.braid.broker.share;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;

/**
 * Administers the queues of the shards that this broker leads. Thread-safe; nothing blocks. A future completes once
 * the change is committed, often on a shard thread, or fails with an {@code ApiException}: NOT_LEADER_OR_FOLLOWER if this broker does
 * not lead the shard or is still loading its queues. An empty set of topics selects all topics.
 */
public interface LedQueues {
    /** Returns the groups that have queues in a shard. */
    CompletableFuture<List<String>> groups(int shardId);

    /**
     * Describes a group's queues in a shard. A partition that the group has never fetched has none.
     *
     * @param details whether to read the oldest timestamps and the stuck keys from the log
     */
    CompletableFuture<List<QueueStatus>> describe(int shardId, String group, Set<Uuid> topics, boolean details);

    /** Like {@link #describe} for all topics, but need not count the waiting records of stuck keys. */
    default CompletableFuture<List<QueueStatus>> summarize(int shardId, String group, boolean details) {
        return describe(shardId, group, Set.of(), details);
    }

    /** Replaces the state of queues with new start offsets, and drops their locks. */
    CompletableFuture<Void> reset(int shardId, Map<QueueId, Long> startOffsets);

    /** Deletes a group's queues, and returns the topics that had any. */
    CompletableFuture<Set<Uuid>> delete(int shardId, String group, Set<Uuid> topics);

    /** Offers a group's dead-lettered records to it again, and returns their number. */
    CompletableFuture<Long> redrive(int shardId, String group, Set<Uuid> topics);
}
