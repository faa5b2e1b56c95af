package io.braid.perf.measure.load;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * The consumer operations that the tools need, for either library; see {@link ClientKind#consumer}. Errors are thrown
 * as KafkaException, and a position outside the log as OffsetOutOfRangeException. Owned by one thread.
 */
public interface LoadConsumer extends AutoCloseable {

    /** Replaces the assignment. The caller must then set a position for each partition. */
    void assign(Collection<TopicPartition> partitions);

    void seek(TopicPartition partition, long offset);

    /** Replaces the assignment and seeks to the beginning of each partition. */
    void assignFromBeginning(Collection<TopicPartition> partitions);

    /** Subscribes to a topic as a member of the configured group. Lost partitions count as revoked. */
    void subscribe(String topic, ConsumerRebalanceListener listener);

    /**
     * Waits for records and passes them to the visitor, in offset order within each partition.
     *
     * @param timeout the maximum wait if no records are available
     * @return the number of records
     */
    int poll(Duration timeout, RecordVisitor visitor);

    /**
     * Commits synchronously, waiting at most ten seconds.
     *
     * @param nextOffsets the offsets of the next records to read
     */
    void commit(Map<TopicPartition, OffsetAndMetadata> nextOffsets);

    /** Returns the offset after the last readable record of each partition. */
    Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions);

    @Override
    void close();

    /** Receives records on the polling thread. */
    @FunctionalInterface
    interface RecordVisitor {
        void onRecord(String topic, int partition, long offset, byte[] value);
    }
}
