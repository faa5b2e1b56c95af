package io.braid.perf.measure.load;

import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.RecordMetadata;

/**
 * The producer operations that the tools need, for either library; see {@link ClientKind#producer}. Records have no
 * key. Any thread may send.
 */
public interface LoadProducer extends AutoCloseable {

    /** Leaves partitioning to the library. Both libraries use sticky partitioning. */
    int ANY_PARTITION = -1;

    /**
     * Sends a record. Blocks up to the configured limit for buffer memory or topic metadata.
     *
     * @param partition the partition, or {@link #ANY_PARTITION}
     * @param value the value, which may be reused once this method returns
     * @param completion called once with the outcome; it is passed to the library unwrapped, so a stateless
     *     instance can serve all sends without allocation
     */
    void send(String topic, int partition, byte[] value, Completion completion);

    /** Waits until all sent records have completed. */
    void flush();

    /** Returns a topic's partition count. Also caches its metadata, so that later sends do not wait for it. */
    int partitionCount(String topic);

    /** Returns the bytes of buffer memory in use. */
    long bufferedBytes();

    /** Returns library metrics for result lines: {@code batchBytesMean}, if available. */
    default Map<String, Double> figures() {
        return Map.of();
    }

    /**
     * Closes the producer and fails records that are not acknowledged in time.
     *
     * @param limit the timeout; zero abandons in-flight records
     */
    void close(Duration limit);

    @Override
    default void close() {
        close(Duration.ofSeconds(30));
    }

    /** A send callback for both libraries. It runs on a library thread and must not block. */
    @FunctionalInterface
    interface Completion extends Callback, io.braid.client.producer.SendCallback {
        /**
         * Called once for each record.
         *
         * @param offset the offset, or -1 if it is unknown or the send failed
         * @param failure the error, or null on success
         */
        void done(long offset, Exception failure);

        @Override
        default void onCompletion(RecordMetadata metadata, Exception failure) {
            done(failure == null && metadata.hasOffset() ? metadata.offset() : -1, failure);
        }

        @Override
        default void onCompletion(io.braid.client.producer.RecordMetadata metadata, Exception failure) {
            done(failure == null ? metadata.offset() : -1, failure);
        }
    }
}
