package io.braid.client.producer;

/**
 * Intercepts every record before it is sent and after it completes. Implementations must be thread-safe. Their
 * exceptions are logged and ignored.
 */
public interface ProducerInterceptor<K, V> {
    /** Returns the record to send instead. Called on the thread that calls {@code send}, before serialization. */
    default ProducerRecord<K, V> onSend(ProducerRecord<K, V> record) {
        return record;
    }

    /** Called like {@link SendCallback#onCompletion}, before the record's own callback runs or its future completes. */
    default void onAcknowledgement(ProducerRecord<K, V> record, RecordMetadata metadata, Exception failure) {}
}
