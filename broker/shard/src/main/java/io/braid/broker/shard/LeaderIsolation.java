package io.braid.broker.shard;

import io.braid.broker.shard.replica.ShardReplica;

/**
 * Whether the leader of a shard is cut off from its cluster: neither controllers nor followers answer, and another broker may lead by
 * now. It lasts until something is committed again. Owned by the shard thread.
 */
final class LeaderIsolation {
    private final ShardReplica replica;
    private long commitLsn = -1;
    private boolean found;

    LeaderIsolation(ShardReplica replica) {
        this.replica = replica;
    }

    /**
     * The controllers are out of reach; to be called now and then while that lasts. The followers are so too if nothing of what there was at
     * the last call was committed since.
     */
    boolean look() {
        long lsn = replica.commitLsn();
        boolean waits = replica.leads() && replica.awaited().length > 1 && lsn < replica.nextLsn();
        found = waits && lsn == commitLsn;
        commitLsn = waits ? lsn : -1;
        return found;
    }

    /** Whether it was found to be cut off, and nothing was committed since. */
    boolean lasts() {
        found &= replica.leads() && replica.commitLsn() == commitLsn;
        return found;
    }
}
