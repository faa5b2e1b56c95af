package io.braid.broker.shard.append;

import io.braid.broker.shard.replica.ShardReplica;

/**
 * Detects that the leader of a shard is isolated: neither controllers nor followers respond, and another broker may
 * already lead. The isolation ends with the next commit. Owned by the shard thread.
 */
final class LeaderIsolation {
    private final ShardReplica replica;
    private long commitLsn = -1;
    private boolean found;

    LeaderIsolation(ShardReplica replica) {
        this.replica = replica;
    }

    /**
     * Checks for isolation. Called periodically while the controllers are unreachable. The followers are considered
     * unreachable too if none of the entries that were pending at the last call has been committed.
     */
    boolean check() {
        long lsn = replica.commitLsn();
        boolean waits = replica.leads() && replica.awaited().length > 1 && lsn < replica.nextLsn();
        found = waits && lsn == commitLsn;
        commitLsn = waits ? lsn : -1;
        return found;
    }

    /** Returns whether the leader was found to be isolated and has committed nothing since. */
    boolean isIsolated() {
        found &= replica.leads() && replica.commitLsn() == commitLsn;
        return found;
    }
}
