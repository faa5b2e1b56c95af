package io.braid.broker.shard.component;

import io.braid.broker.move.MoveEnvironment;
import io.braid.broker.shard.erasure.ErasureIndex;
import io.braid.broker.shard.replica.FollowerPosition;
import io.braid.broker.shard.replica.OpenTransactionLimit;
import io.braid.broker.shard.replica.ReplicaConfig;
import io.braid.broker.transaction.TransactionJoins;
import io.braid.image.ClusterImage;
import io.braid.log.keys.KeyIndexPolicy;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The dependencies that all shards of a broker share. */
public record ShardContext(
        ReplicaConfig config,
        Executor background,
        InSyncProposer proposer,
        Consumer<FollowerPosition> acked,
        ShardEvents events,
        TransactionJoins transactions,
        OpenTransactionLimit transactionLimit,
        StateCounters counters,
        Supplier<MoveEnvironment> moves,
        Executor moveReaders,
        Supplier<KeyIndexPolicy> keyPolicy,
        ErasureIndex erasures) {
    /** Returns this broker's latest image, which is as new as any image that has validated an append. */
    public ClusterImage image() {
        return moves.get().image();
    }
}
