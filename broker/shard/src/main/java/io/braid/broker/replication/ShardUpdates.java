package io.braid.broker.replication;

import io.braid.broker.peer.ShardUpdate;
import io.braid.broker.shard.replica.FetchResult;
import io.braid.log.entry.EntryRun;

/** Converts a leader's response to and from its form on the wire. Pure. */
final class ShardUpdates {
    private ShardUpdates() {}

    static FetchResult toResult(ShardUpdate update) {
        return new FetchResult(
                update.shardId(),
                update.error(),
                update.leaderId(),
                update.leaderEpoch(),
                update.commitLsn(),
                update.startLsn(),
                update.endLsn(),
                update.divergence(),
                new EntryRun(update.firstLsn(), update.endLsn(), update.entries()),
                update.flush());
    }

    static ShardUpdate of(FetchResult result, int attempt) {
        return new ShardUpdate(
                result.shardId(),
                attempt,
                result.error(),
                result.leaderId(),
                result.leaderEpoch(),
                result.commitLsn(),
                result.startLsn(),
                result.divergence(),
                result.entries().firstLsn(),
                result.entries().endLsn(),
                result.entries().entries(),
                result.flush());
    }
}
