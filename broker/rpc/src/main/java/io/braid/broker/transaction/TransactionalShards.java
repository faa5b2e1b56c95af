package io.braid.broker.transaction;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/**
 * The shards that this broker leads, as the coordinator of transactions needs them. Thread-safe; nothing blocks; answers come once, on any thread.
 */
public interface TransactionalShards {
    /**
     * Ends what a producer has open in a shard: one append with a control batch for each of its partitions there. Saying it again does no harm.
     *
     * @param leaderEpoch of the shard, as the coordinator knows it; another leader is not meant
     * @param answer NONE once nothing is open any more and that is committed, also when nothing was; every error passes, and the coordinator comes again
     */
    void end(int shardId, int leaderEpoch, TransactionEnd end, Consumer<Errors> answer);

    /**
     * Ends what a producer has open in some partitions of a shard, for an operator (WriteTxnMarkers).
     *
     * @param answer NONE once it is committed; INVALID_PRODUCER_EPOCH when one of the partitions knows a greater epoch of the producer
     */
    void endIn(int shardId, List<OpenPartition> partitions, TransactionEnd end, Consumer<Errors> answer);

    /** The partitions of a shard in which the producer has something open; NOT_LEADER_OR_FOLLOWER and none when this broker does not lead it. */
    void open(int shardId, long producerId, BiConsumer<Errors, List<OpenPartition>> answer);
}
