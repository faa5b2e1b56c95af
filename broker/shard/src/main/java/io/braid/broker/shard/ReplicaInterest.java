package io.braid.broker.shard;

/** A follower session's subscription to a shard's commits while it waits for entries. */
@FunctionalInterface
public interface ReplicaInterest {
    /**
     * Called when the commit LSN advances without new entries. Runs on the shard thread; must not block.
     *
     * @param leaderEpoch the current leader epoch
     * @param commitLsn all entries below this LSN are committed
     */
    void onCommit(int shardId, int leaderEpoch, long commitLsn);
}
