package io.braid.image.collection;

import io.braid.protocol.trie.HashTrie;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;

/** An immutable map whose updates copy only one path of a trie. Keys are strings, integers or UUIDs. */
public record TrieMap<K, V>(HashTrie<K, Map.Entry<K, V>> trie) {
    public static <K, V> TrieMap<K, V> empty() {
        return new TrieMap<>(HashTrie.empty(new Keys<K, V>()));
    }

    /** Returns the value, or null. */
    public V get(K key) {
        Map.Entry<K, V> entry = trie.get(key);
        return entry == null ? null : entry.getValue();
    }

    /** Sets a key's value, or removes the key if the value is null. */
    public TrieMap<K, V> with(K key, V value) {
        HashTrie.Edit<K, Map.Entry<K, V>> edit = trie.edit();
        if (value != null) {
            edit.put(Map.entry(key, value));
        } else if (trie.get(key) != null) {
            edit.remove(trie.get(key));
        }
        return new TrieMap<>(edit.done());
    }

    /** Returns an inner map, which is empty if the key is absent. */
    public static <O, K, V> TrieMap<K, V> nested(TrieMap<O, TrieMap<K, V>> maps, O outer) {
        TrieMap<K, V> inner = maps.get(outer);
        return inner == null ? empty() : inner;
    }

    /** Like {@link #with} for an inner map, which exists only while it has entries. */
    public static <O, K, V> TrieMap<O, TrieMap<K, V>> withNested(
            TrieMap<O, TrieMap<K, V>> maps, O outer, K key, V value) {
        TrieMap<K, V> inner = nested(maps, outer).with(key, value);
        return maps.with(outer, inner.trie.size() == 0 ? null : inner);
    }

    public boolean any(Predicate<V> test) {
        return trie.any(entry -> test.test(entry.getValue()));
    }

    public List<V> sorted(Comparator<? super V> order) {
        List<V> values = new ArrayList<>(trie.size());
        trie.forEach(entry -> values.add(entry.getValue()));
        values.sort(order);
        return values;
    }

    public boolean sameAs(TrieMap<K, V> other) {
        return trie.sameAs(other.trie);
    }

    private record Keys<K, V>() implements HashTrie.Keys<K, Map.Entry<K, V>> {
        /** Clients choose the keys, and collisions of {@code hashCode} are trivial to construct. */
        @Override
        public int hash(K key) {
            if (key instanceof String name) {
                long hash = 0;
                for (int i = 0; i < name.length(); i++) {
                    hash = (Long.rotateLeft(hash, 29) ^ name.charAt(i)) * 0x9E3779B97F4A7C15L;
                }
                return TopicHashes.ofId(0, hash);
            }
            return key instanceof Uuid id
                    ? TopicHashes.ofId(id.getMostSignificantBits(), id.getLeastSignificantBits())
                    : TopicHashes.ofId(0, (Integer) key);
        }

        @Override
        public int hashOf(Map.Entry<K, V> entry) {
            return hash(entry.getKey());
        }

        @Override
        public boolean matches(Map.Entry<K, V> entry, K key) {
            return entry.getKey().equals(key);
        }

        @Override
        public boolean sameKey(Map.Entry<K, V> a, Map.Entry<K, V> b) {
            return matches(a, b.getKey());
        }
    }
}
