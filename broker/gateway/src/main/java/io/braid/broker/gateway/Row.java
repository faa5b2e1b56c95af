package io.braid.broker.gateway;

import org.apache.kafka.common.Uuid;

/**
 * What a message says of one thing that has a place of its own: a partition, a group, a transactional id.
 *
 * @param name of the topic, which may be missing where its id is given; or of the group or transactional id
 * @param partition 0 for what is no partition
 */
record Row<T>(String name, Uuid topicId, int partition, T data) {
    static <T> Row<T> of(String topic, int partition, T data) {
        return new Row<>(topic, Uuid.ZERO_UUID, partition, data);
    }

    static <T> Row<T> of(String name, T data) {
        return new Row<>(name, Uuid.ZERO_UUID, 0, data);
    }

    /** The same thing in another message. */
    <U> Row<U> with(U other) {
        return new Row<>(name, topicId, partition, other);
    }

    Key key() {
        return new Key(name, topicId, partition);
    }

    /** What it is about. */
    record Key(String name, Uuid topicId, int partition) {}
}
