package io.braid.client.consumer;

import io.braid.client.RecordHeader;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.TimestampType;

/**
 * A record read from a partition. It is immutable and does not reference the consumer's buffers.
 *
 * @param leaderEpoch the epoch of the leader that appended the record, or -1 if unknown
 * @param timestampMs milliseconds since the epoch, or -1
 * @param key the key, or null if the record has none
 * @param value the value, or null for a tombstone
 */
public record ConsumerRecord<K, V>(
        TopicPartition topicPartition,
        long offset,
        int leaderEpoch,
        long timestampMs,
        TimestampType timestampType,
        K key,
        V value,
        List<RecordHeader> headers) {
    public ConsumerRecord {
        Objects.requireNonNull(topicPartition, "topicPartition");
    }

    public String topic() {
        return topicPartition.topic();
    }

    public int partition() {
        return topicPartition.partition();
    }
}
