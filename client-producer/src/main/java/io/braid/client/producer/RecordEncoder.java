package io.braid.client.producer;

import io.braid.protocol.keys.KeyPlacement;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.utils.Utils;

/**
 * Serializes records and chooses their partitions. Thread-safe if the serializers and partitioner are.
 *
 * @param maxBytes the maximum size of records that are sent together
 */
record RecordEncoder<K, V>(
        Serializer<K> keySerializer, Serializer<V> valueSerializer, Partitioner partitioner, int maxBytes) {
    static final Partitioner BY_KEY =
            (topic, key, count) -> key == null ? Partitioner.STICKY : Utils.toPositive(Utils.murmur2(key)) % count;

    byte[] key(ProducerRecord<K, V> record) {
        return serialize(keySerializer, record.topic(), record.key());
    }

    byte[] value(ProducerRecord<K, V> record) {
        return serialize(valueSerializer, record.topic(), record.value());
    }

    private static <T> byte[] serialize(Serializer<T> serializer, String topic, T data) {
        try {
            return serializer.serialize(topic, data);
        } catch (RuntimeException e) {
            throw new SerializationException("cannot serialize a record for topic " + topic, e);
        }
    }

    /** Returns an upper bound on the size of a record, excluding the batch header. */
    long sizeOf(ProducerRecord<K, V> record, byte[] key, byte[] value) {
        return RecordFormat.bodySize(Integer.MAX_VALUE, Long.MAX_VALUE, key, value, record.headers());
    }

    /** @throws RecordTooLargeException if records of this size plus a batch header do not fit in a request */
    void checkSize(long bytes) {
        if (bytes + BatchWriter.HEADER_BYTES > maxBytes) {
            throw new RecordTooLargeException(
                    "a record of " + (bytes + BatchWriter.HEADER_BYTES) + " bytes exceeds maxRequestBytes=" + maxBytes);
        }
    }

    /**
     * Returns the record's explicit partition, or else the partitioner's choice (possibly {@link Partitioner#STICKY}).
     */
    int partition(ProducerRecord<K, V> record, TopicState topic, byte[] key) {
        if (record.partition().isPresent()) {
            return record.partition().getAsInt();
        }
        KeyPlacement placement = topic.route().keyPlacement();
        if (key != null && placement.hasHomes() && partitioner.equals(BY_KEY)) {
            return placement.home(key);
        }
        int count = placement.partitionCount();
        int chosen;
        try {
            chosen = partitioner.partition(topic.name, key, count);
        } catch (RuntimeException e) {
            throw new SerializationException("the partitioner failed for topic " + topic.name, e);
        }
        if (chosen != Partitioner.STICKY && (chosen < 0 || chosen >= count)) {
            throw new SerializationException(
                    "the partitioner chose partition " + chosen + ", but the topic has " + count + " partitions");
        }
        return chosen;
    }

    /** Returns the partition for a conditional append, which must not be chosen at random. */
    int requiredPartition(ProducerRecord<K, V> record, TopicState topic, byte[] key) {
        int chosen = topic.route().partitionCount() == 1 ? 0 : partition(record, topic, key);
        if (chosen == Partitioner.STICKY) {
            throw new IllegalArgumentException(
                    "a conditional append requires a specific partition, but topic " + topic.name + " has "
                            + topic.route().partitionCount() + "; set the partition or the key of the record");
        }
        return chosen;
    }
}
