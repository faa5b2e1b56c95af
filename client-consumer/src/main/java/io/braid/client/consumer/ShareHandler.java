package io.braid.client.consumer;

/** Processes the records of a {@link ShareConsumer}. Must be thread-safe if the concurrency is above 1. */
@FunctionalInterface
public interface ShareHandler<K, V> {
    /**
     * Processes one record on a handler thread, and may block. Unless you call {@link Delivery#release} or
     * {@link Delivery#reject}, returning accepts the record and throwing releases it. Delivery is at least once.
     */
    void handle(Delivery<K, V> delivery) throws Exception;

    /**
     * Receives the errors that the consumer survives: {@link AcknowledgementFailedException},
     * {@link UnreadableRecordException} (the record is released), and a broker's reason for rejecting a fetch. Runs on
     * a dedicated thread. Every error is also logged, and is only logged if 1,000 others are waiting for this method.
     */
    default void onError(RuntimeException failure) {}
}
