package io.braid.client.consumer;

/**
 * Processes the records that a consumer pushes to it. The records of one partition are delivered sequentially in offset
 * order, and different partitions are processed in parallel. The handler runs on the consumer's handler threads and may
 * block; fetching for the partition then stops at the prefetch limit.
 */
@FunctionalInterface
public interface RecordHandler<K, V> {
    /** The action to take when a record fails. */
    enum Failure {
        /** Redelivers the record after an increasing backoff. Later records of the partition wait. */
        RETRY,
        /** Skips the record, which then counts as handled. */
        SKIP,
        /** Stops delivering records of the partition until the application seeks. */
        STOP
    }

    /**
     * Processes one record. The record counts as handled when this method returns, and with automatic commits its
     * offset is committed some time later. Delivery is at least once: a record may be redelivered after a crash, but is
     * never missed.
     *
     * @throws Exception if processing fails; see {@link #onFailure}
     */
    void handle(ConsumerRecord<K, V> record) throws Exception;

    /**
     * Decides what to do after {@link #handle} has thrown an exception. The default is to retry.
     *
     * @param attempt the number of failed attempts for this record, starting at 1
     */
    default Failure onFailure(ConsumerRecord<K, V> record, Exception failure, int attempt) {
        return Failure.RETRY;
    }

    /**
     * Called once for each error that prevents a partition from being read. These are the errors that
     * {@link Consumer#poll} would throw, including unreadable records, and partitions stopped by {@link #onFailure}. By
     * default, the error is only logged.
     */
    default void onError(RuntimeException failure) {}
}
