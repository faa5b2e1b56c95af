package io.braid.perf.measure;

import io.braid.client.consumer.Consumer;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/**
 * The consumer operations that the tools need, for either library; see {@link ClientKind#consumer}. Errors are thrown
 * as KafkaException, and a position outside the log as OffsetOutOfRangeException. Owned by one thread.
 */
public interface LoadConsumer extends AutoCloseable {
    /**
     * Wraps and takes ownership of a kafka-clients consumer.
     *
     * @param leaves whether closing leaves the group, rather than letting the session time out
     */
    static LoadConsumer of(KafkaConsumer<byte[], byte[]> consumer, boolean leaves) {
        return new KafkaLoadConsumer(consumer, leaves);
    }

    /** Wraps and takes ownership of a Braid consumer. */
    static LoadConsumer of(Consumer<byte[], byte[]> consumer) {
        return new BraidLoadConsumer(consumer);
    }

    /** Replaces the assignment. The caller must then set a position for each partition. */
    void assign(Collection<TopicPartition> partitions);

    void seek(TopicPartition partition, long offset);

    void seekToBeginning(Collection<TopicPartition> partitions);

    /** Replaces the assignment and seeks to the beginning of each partition. */
    default void assignFromBeginning(Collection<TopicPartition> partitions) {
        assign(partitions);
        seekToBeginning(partitions);
    }

    /** Subscribes to a topic as a member of the configured group. */
    void subscribe(String topic, Assignments assignments);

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
    void commit(Map<TopicPartition, Long> nextOffsets);

    /** Returns the offset after the last readable record of each partition. */
    Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions);

    @Override
    void close();

    /** Receives records on the polling thread. */
    @FunctionalInterface
    interface RecordVisitor {
        void onRecord(String topic, int partition, long offset, byte[] value);
    }

    /** Receives assignment changes during poll and close. */
    interface Assignments {
        void onAssigned(Collection<TopicPartition> partitions);

        /** Called when partitions are revoked or lost. */
        void onRevoked(Collection<TopicPartition> partitions);
    }
}
