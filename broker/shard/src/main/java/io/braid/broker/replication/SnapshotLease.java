package io.braid.broker.replication;

import io.braid.image.placement.ShardImage;
import java.util.concurrent.TimeUnit;

/**
 * Decides how long a leader keeps a follower's snapshot. The lease outlasts the copy, because the leader would otherwise archive or merge
 * the entries that arrived in the meantime, and the follower would need another copy. Thread-safe.
 */
final class SnapshotLease {
    private static final long IDLE_NS = TimeUnit.SECONDS.toNanos(60);

    /** A follower catches up in this multiple of the copy's duration if clients write at 80% of its rate. */
    private static final int CATCH_UP_FACTOR = 4;

    /** Bounds the time for which a follower that never catches up keeps the leader from deleting files. */
    private static final long MAX_CATCH_UP_NS = TimeUnit.MINUTES.toNanos(10);

    private final int brokerId;
    private final ShardImage opened;
    private final long openedNs;
    private volatile long usedNs;

    SnapshotLease(int brokerId, ShardImage shard, long nowNs) {
        this.brokerId = brokerId;
        opened = shard;
        openedNs = nowNs;
        usedNs = nowNs;
    }

    void onRead(long nowNs) {
        usedNs = nowNs;
    }

    /** @param fenced whether the follower's broker is fenced */
    boolean hasEnded(ShardImage shard, boolean fenced, long nowNs) {
        long limitNs = fenced ? IDLE_NS : Math.min(MAX_CATCH_UP_NS, IDLE_NS + CATCH_UP_FACTOR * (usedNs - openedNs));
        boolean joined = shard.version() != opened.version() && shard.isr().contains(brokerId);
        return joined
                || shard.leaderEpoch() != opened.leaderEpoch()
                || !shard.replicas().contains(brokerId)
                || nowNs - usedNs > limitNs;
    }
}
