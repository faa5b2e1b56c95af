package io.braid.broker.share;

import java.util.concurrent.atomic.AtomicBoolean;

/** One share session's interest in one queue. Compared by identity. */
public interface QueueWaiter {
    QueueId queue();

    /** Returns the waiter that replaces this one while the partition is {@link QueueDelivery.Availability#IDLE}. */
    TopicWaiter topicWaiter();

    /**
     * Reports that a fetch may now return records or an error, and ends the registration. Called on a shard thread,
     * possibly before the fetch that registered the waiter has completed; must not block, but may call {@link QueueDelivery}.
     *
     * @return whether a fetch is waiting and will try this queue now; otherwise the queue also wakes its next waiter
     */
    boolean wake();

    /**
     * Provides the flag that a view's queue sets while a tenant waits for its first turn. The session then visits that queue before those
     * with only a backlog. Called on a shard thread.
     */
    default void watchUrgency(AtomicBoolean urgent) {}
}
