package io.braid.client.consumer;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * One page of a topic's keys, in the order of their serialized bytes. Immutable.
 *
 * @param keys those whose latest committed record is not a tombstone
 * @param latest the latest record of each key, or empty without {@link KeyListOptions#withLatest}
 * @param next the input of {@link KeyListOptions#after}, unless the listing has ended. Continue even after a short or empty page
 * @param partial whether keys may be missing, because a shard has lost records, or a key with the prefix exceeds 1 MiB
 */
public record KeyListPage<K, V>(
        List<K> keys, List<ConsumerRecord<K, V>> latest, Optional<String> next, boolean partial) {
    public KeyListPage {
        keys = Collections.unmodifiableList(new ArrayList<>(keys)); // a deserializer may return null
        latest = List.copyOf(latest);
    }
}
