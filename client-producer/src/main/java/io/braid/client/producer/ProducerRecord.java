package io.braid.client.producer;

import io.braid.client.RecordHeader;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * A record to send. Immutable if its key, value and headers are.
 *
 * @param partition the target partition, or empty to let the producer's {@link Partitioner} choose
 * @param timestampMs milliseconds since the epoch, or empty to use the time of the send
 * @param key the key, which may be null
 * @param value the value, which may be null; a null value deletes the key in a compacted topic
 */
public record ProducerRecord<K, V>(
        String topic, OptionalInt partition, OptionalLong timestampMs, K key, V value, List<RecordHeader> headers) {
    public ProducerRecord {
        Objects.requireNonNull(topic, "topic");
        headers = List.copyOf(headers);
        if (partition.isPresent() && partition.getAsInt() < 0) {
            throw new IllegalArgumentException("partition must not be negative: " + partition.getAsInt());
        }
        if (timestampMs.isPresent() && timestampMs.getAsLong() < 0) {
            throw new IllegalArgumentException("timestamp must not be negative: " + timestampMs.getAsLong());
        }
    }

    public ProducerRecord(String topic, K key, V value) {
        this(topic, OptionalInt.empty(), OptionalLong.empty(), key, value, List.of());
    }

    public ProducerRecord(String topic, int partition, K key, V value) {
        this(topic, OptionalInt.of(partition), OptionalLong.empty(), key, value, List.of());
    }
}
