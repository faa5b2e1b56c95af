package io.braid.broker.transaction.coordinator;

import io.braid.broker.transaction.TransactionEnd;
import io.braid.image.ShardImage;
import java.util.function.LongSupplier;

/**
 * Numbers transactions of one partition of {@code __transaction_state} upwards, also across coordinators: each begins with the leader epoch that it was elected in. Owned by
 * the partition's thread.
 */
final class Stamps implements LongSupplier {
    private long next;

    Stamps(ShardImage shard, int nodeId) {
        // Somebody else may have been elected already: that epoch is theirs.
        int epoch = shard.leader() == nodeId ? shard.leaderEpoch() : shard.leaderEpoch() - 1;
        next = TransactionEnd.stamp(epoch, 0);
    }

    @Override
    public long getAsLong() {
        return next++;
    }
}
