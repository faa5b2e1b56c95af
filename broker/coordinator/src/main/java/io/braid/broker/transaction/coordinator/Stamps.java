package io.braid.broker.transaction.coordinator;

import io.braid.broker.transaction.TransactionEnd;
import io.braid.image.placement.ShardImage;
import java.util.function.LongSupplier;

/**
 * Generates increasing stamps (see {@link TransactionEnd}) for the transactions of one partition of
 * {@code __transaction_state}. Each coordinator starts from its leader epoch, so stamps also increase across failovers.
 * Owned by the partition's thread.
 */
final class Stamps implements LongSupplier {
    private long next;

    Stamps(ShardImage shard, int nodeId) {
        // If another broker has already been elected, the current epoch belongs to that broker.
        int epoch = shard.leader() == nodeId ? shard.leaderEpoch() : shard.leaderEpoch() - 1;
        next = TransactionEnd.stamp(epoch, 0);
    }

    @Override
    public long getAsLong() {
        return next++;
    }
}
