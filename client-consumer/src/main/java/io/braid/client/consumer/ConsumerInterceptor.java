package io.braid.client.consumer;

import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Intercepts consumed records and committed offsets. Implementations must be thread-safe. Their exceptions are logged
 * and ignored.
 */
public interface ConsumerInterceptor<K, V> {
    /**
     * Returns the records to deliver in place of the given ones. Omitted records count as consumed. Called on the
     * polling thread or the handler's thread.
     */
    default ConsumerRecords<K, V> onConsume(ConsumerRecords<K, V> records) {
        return records;
    }

    /** Called after offsets have been committed. Runs on the client's event loop and must not block. */
    default void onCommit(Map<TopicPartition, OffsetAndMetadata> offsets) {}
}
