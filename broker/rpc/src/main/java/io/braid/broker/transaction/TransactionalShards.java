package io.braid.broker.transaction;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/**
 * The transaction coordinator's access to the shards that this broker leads. Thread-safe and non-blocking; each
 * callback runs once, on any thread.
 */
public interface TransactionalShards {
    /**
     * Ends a producer's open transaction in a shard, with one append that holds a marker for each affected partition.
     * Idempotent.
     *
     * @param leaderEpoch the shard's leader epoch as known to the coordinator; the request applies only to that
     *     leader
     * @param response receives NONE once the markers are committed, or if nothing was open. The coordinator retries
     *     on any error
     */
    void end(int shardId, int leaderEpoch, TransactionEnd end, Consumer<Errors> response);

    /**
     * Ends a producer's open transaction in some partitions of a shard, for an operator (WriteTxnMarkers).
     *
     * @param response receives NONE once the markers are committed, or INVALID_PRODUCER_EPOCH if a partition has a
     *     higher producer epoch
     */
    void endIn(int shardId, List<OpenPartition> partitions, TransactionEnd end, Consumer<Errors> response);

    /**
     * Finds the partitions of a shard in which the producer has an open transaction. Reports NOT_LEADER_OR_FOLLOWER and
     * an empty list if this broker does not lead the shard.
     */
    void open(int shardId, long producerId, BiConsumer<Errors, List<OpenPartition>> response);
}
