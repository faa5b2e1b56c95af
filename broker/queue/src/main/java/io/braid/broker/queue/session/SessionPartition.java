package io.braid.broker.queue.session;

import io.braid.broker.share.QueueId;
import io.braid.broker.share.QueueWaiter;
import io.braid.broker.share.TopicWaiter;
import java.util.concurrent.atomic.AtomicBoolean;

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

    /** Null unless the partition belongs to a view and has been visited. */
    private volatile AtomicBoolean urgent;

    SessionPartition(ShareSession session, QueueId queue, int shardId) {
        this.session = session;
        this.queue = queue;
        this.shardId = shardId;
    }

    @Override
    public TopicWaiter topicWaiter() {
        return session;
    }

    @Override
    public QueueId queue() {
        return queue;
    }

    boolean isUrgent() {
        return urgent != null && urgent.get();
    }

    @Override
    public void watchUrgency(AtomicBoolean flag) {
        urgent = flag;
    }

    @Override
    public boolean wake() {
        return session.wake(this);
    }
}
