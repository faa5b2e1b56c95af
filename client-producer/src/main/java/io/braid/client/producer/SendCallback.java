package io.braid.client.producer;

/** Receives the result of a send. Called exactly once, normally on the client's event loop; must not block. */
@FunctionalInterface
public interface SendCallback {
    /**
     * Called when a send completes. Exactly one argument is null. Acknowledged records of the same partition are
     * reported in order.
     *
     * @param failure the exception with which the future of {@link Producer#send(ProducerRecord)} would fail
     */
    void onCompletion(RecordMetadata metadata, Exception failure);
}
