package io.braid.broker.share;

import io.braid.protocol.records.FetchedRecords;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/**
 * Delivers the records of the shards that this broker leads. Thread-safe; nothing blocks. Calls for one shard take effect in
 * the order in which they are made, so a fetch need not wait for the future of an earlier acknowledgement. A future completes once its changes are committed, on
 * any thread, and reports errors per queue. The caller authorizes the request and checks that the partitions exist.
 */
public interface QueueDelivery {
    /**
     * The limits of one fetch, over all its queues.
     *
     * @param maxBytes exceeded only by the first batch
     * @param exact whether {@code maxRecords} may split a batch (record-limit mode)
     */
    record Demand(String member, String principal, int maxRecords, int maxBytes, boolean exact) {}

    /** The state of a queue after a fetch. A waiter need not fetch again until it is woken, except in {@link #READY} and {@link #READING}. */
    enum Availability {
        /** Fetch again without waiting: the queue returned records or an error, or the limits were reached before it. */
        READY,
        /** No record is available. */
        EMPTY,
        /** Like {@link #EMPTY}, but only the {@link TopicWaiter} is registered, so the session can discard the waiter. */
        IDLE,
        /** The queue is reading its log. Even a fetch that does not want to wait should wait briefly. */
        READING,
        /** An acknowledgement by this member could make more records available, so its fetch should wait only briefly. */
        HELD
    }

    /**
     * The result for one queue.
     *
     * @param message explains the error, or is ""
     * @param records ascending batches that contain all acquired offsets; the receiver must send or release them
     * @param acquired ascending
     */
    record Delivery(
            Errors error,
            String message,
            FetchedRecords records,
            List<AcquiredRange> acquired,
            Availability availability) {}

    /** Locks and reads records of one group's queues in a shard, without waiting for any. Returns one result per waiter, in the same order. */
    CompletableFuture<List<Delivery>> fetch(int shardId, Demand demand, List<? extends QueueWaiter> waiters);

    /** Applies each queue's ascending, disjoint acknowledgements: all of them, or none if the member does not hold an unfinished record. */
    CompletableFuture<Map<QueueId, Errors>> acknowledge(
            int shardId, String member, Map<QueueId, List<Acknowledgement>> acknowledgements);

    /**
     * Ends the registrations of waiters. Every waiter that was passed to {@link #fetch} must eventually be passed here.
     *
     * @param release whether to also release the member's records in these queues; their delivery counts
     */
    CompletableFuture<Void> leave(int shardId, String member, List<? extends QueueWaiter> waiters, boolean release);

    /** Ends all registrations of a topic waiter in a shard. */
    void leaveTopics(int shardId, String group, TopicWaiter waiter);
}
