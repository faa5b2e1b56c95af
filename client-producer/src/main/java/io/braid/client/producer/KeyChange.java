package io.braid.client.producer;

import io.braid.protocol.keys.KeyVersion;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * One key of an {@linkplain Producer#sendAtomically(String, List) atomic append}, with its records and at most one condition. Immutable.
 *
 * @param <K> the key type
 * @param <V> the value type
 */
public final class KeyChange<K, V> {
    final String topic;
    final K key;
    final List<ProducerRecord<K, V>> records;
    final Optional<String> ifVersion;
    final Optional<Boolean> ifExists;

    private KeyChange(
            String topic,
            K key,
            List<ProducerRecord<K, V>> records,
            Optional<String> ifVersion,
            Optional<Boolean> ifExists) {
        this.topic = Objects.requireNonNull(topic, "topic");
        this.key = Objects.requireNonNull(key, "key");
        this.records = List.copyOf(records);
        this.ifVersion = ifVersion;
        this.ifExists = ifExists;
    }

    /** Returns a change that appends one record, which must have a key and no partition. */
    public static <K, V> KeyChange<K, V> of(ProducerRecord<K, V> record) {
        return of(List.of(record));
    }

    /**
     * Returns a change that appends records, which must have the same topic and key, and no partition.
     *
     * @throws IllegalArgumentException if {@code records} is empty
     */
    public static <K, V> KeyChange<K, V> of(List<ProducerRecord<K, V>> records) {
        if (records.isEmpty()) {
            throw new IllegalArgumentException(
                    "the change has no record; use KeyChange.checking for a key that is only read");
        }
        return new KeyChange<>(
                records.get(0).topic(), records.get(0).key(), records, Optional.empty(), Optional.empty());
    }

    /** Returns a change without records, which needs a condition. */
    public static <K, V> KeyChange<K, V> checking(String topic, K key) {
        return new KeyChange<>(topic, key, List.of(), Optional.empty(), Optional.empty());
    }

    /**
     * Returns this change with the condition that the key is at a version, in place of any other.
     *
     * @throws IllegalArgumentException if {@code version} is malformed
     */
    public KeyChange<K, V> ifVersionIs(String version) {
        return new KeyChange<>(
                topic, key, records, Optional.of(KeyVersion.parse(version).toString()), Optional.empty());
    }

    /** Returns this change with the condition that the key has a record, or has none, in place of any other. */
    public KeyChange<K, V> ifExists(boolean exists) {
        return new KeyChange<>(topic, key, records, Optional.empty(), Optional.of(exists));
    }
}
