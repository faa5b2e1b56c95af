package io.braid.broker.queue.session;

import io.braid.broker.share.QueueId;
import io.braid.broker.share.QueueWaiter;

/** One partition of a share session. Owned by the session, except for the methods of {@link QueueWaiter}. */
final class SessionPartition implements QueueWaiter {
    private final ShareSession session;
    private final QueueId queue;

    /** {@link PartitionAccess#NO_SHARD} until this broker knows the partition. */
    int shardId;

    /** Whether the queue has seen this waiter, which must then leave it. */
    boolean visited;

    boolean ready;
    boolean forgotten;

    SessionPartition(ShareSession session, QueueId queue, int shardId) {
        this.session = session;
        this.queue = queue;
        this.shardId = shardId;
    }

    @Override
    public QueueId queue() {
        return queue;
    }

    @Override
    public boolean wake() {
        return session.wake(this);
    }
}
