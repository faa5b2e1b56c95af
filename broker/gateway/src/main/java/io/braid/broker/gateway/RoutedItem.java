package io.braid.broker.gateway;

import java.util.Comparator;
import org.apache.kafka.common.Uuid;

/**
 * The part of a message for one partition, group or transactional id.
 *
 * @param name the topic name, which may be empty if the id is set, or the group id or transactional id
 * @param partition 0 if the item is not a partition
 */
record RoutedItem<T>(String name, Uuid topicId, int partition, T data) {

    static <T> RoutedItem<T> of(String name, T data) {
        return new RoutedItem<>(name, Uuid.ZERO_UUID, 0, data);
    }

    /** Returns the same item with data from another message. */
    <U> RoutedItem<U> with(U other) {
        return new RoutedItem<>(name, topicId, partition, other);
    }

    Key key() {
        return new Key(name, topicId, partition);
    }

    /** Identifies an item. */
    record Key(String name, Uuid topicId, int partition) implements Comparable<Key> {
        private static final Comparator<Key> ORDER = Comparator.comparingInt(Key::partition)
                .thenComparing(Key::topicId)
                .thenComparing(Key::name);

        /** Lets hash maps search colliding keys in logarithmic time. */
        @Override
        public int compareTo(Key other) {
            return ORDER.compare(this, other);
        }
    }
}
