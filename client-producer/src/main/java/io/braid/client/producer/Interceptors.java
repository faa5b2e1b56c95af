package io.braid.client.producer;

import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Invokes the interceptors in order, logging and ignoring their exceptions. Thread-safe if they are. */
final class Interceptors<K, V> {
    private static final Logger log = LoggerFactory.getLogger(Interceptors.class);

    private final List<ProducerInterceptor<K, V>> interceptors;

    Interceptors(List<ProducerInterceptor<K, V>> interceptors) {
        this.interceptors = List.copyOf(interceptors);
    }

    boolean isEmpty() {
        return interceptors.isEmpty();
    }

    /** Returns the record to send. */
    ProducerRecord<K, V> onSend(ProducerRecord<K, V> given) {
        ProducerRecord<K, V> record = given;
        for (ProducerInterceptor<K, V> interceptor : interceptors) {
            try {
                record = interceptor.onSend(record);
            } catch (RuntimeException e) {
                log.warn("interceptor failed topic={}", given.topic(), e);
            }
        }
        return record;
    }

    /** Returns a callback that invokes the interceptors first. */
    SendCallback before(SendCallback callback, ProducerRecord<K, V> record) {
        if (interceptors.isEmpty()) {
            return callback;
        }
        return (metadata, failure) -> {
            for (ProducerInterceptor<K, V> interceptor : interceptors) {
                try {
                    interceptor.onAcknowledgement(record, metadata, failure);
                } catch (RuntimeException e) {
                    log.warn("interceptor failed topic={}", record.topic(), e);
                }
            }
            callback.onCompletion(metadata, failure);
        };
    }
}
