package io.braid.broker.gateway;

import org.apache.kafka.common.Uuid;

/**
 * The part of a message for one partition, group or transactional id.
 *
 * @param name the topic name, which may be empty if the id is set, or the group id or transactional id
 * @param partition 0 if the item is not a partition
 */
record Row<T>(String name, Uuid topicId, int partition, T data) {
    static <T> Row<T> of(String topic, int partition, T data) {
        return new Row<>(topic, Uuid.ZERO_UUID, partition, data);
    }

    static <T> Row<T> of(String name, T data) {
        return new Row<>(name, Uuid.ZERO_UUID, 0, data);
    }

    /** Returns the same item with data from another message. */
    <U> Row<U> with(U other) {
        return new Row<>(name, topicId, partition, other);
    }

    Key key() {
        return new Key(name, topicId, partition);
    }

    /** Identifies an item. */
    record Key(String name, Uuid topicId, int partition) {}
}
