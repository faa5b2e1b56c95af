package io.braid.simulation.archive;

import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import io.braid.simulation.SeededRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The contents of an object store. Oracles and accidents use it directly, so its methods neither wait nor fail. */
final class Bucket {
    final ObjectStore store;
    final NavigableMap<String, byte[]> objects = new TreeMap<>();

    /** The original bytes of the objects that are lost or corrupt. */
    final Map<String, byte[]> damaged = new TreeMap<>();

    Bucket(ObjectStore store) {
        this.store = store;
    }

    void put(String key, byte[] bytes) throws StoreException {
        store.put(key, ObjectStore.Content.of(bytes));
        objects.put(key, bytes);
        damaged.remove(key);
    }

    void delete(String key) throws StoreException {
        store.delete(List.of(key));
        objects.remove(key);
        damaged.remove(key);
    }

    /** Loses, truncates or corrupts an object. */
    void damage(String key, SeededRandom random) throws StoreException {
        byte[] original = objects.get(key);
        if (original.length == 0 || random.oneIn(2)) {
            delete(key);
        } else {
            byte[] bytes = Arrays.copyOf(original, random.oneIn(4) ? original.length / 2 + 1 : original.length);
            bytes[random.below(bytes.length)] ^= 1;
            put(key, bytes);
        }
        damaged.put(key, original);
    }

    boolean has(String key) {
        return objects.containsKey(key);
    }

    boolean hasLost(String key) {
        return damaged.containsKey(key) && !has(key);
    }

    List<String> keysWith(String part) {
        return objects.keySet().stream().filter(key -> key.contains(part)).toList();
    }
}
