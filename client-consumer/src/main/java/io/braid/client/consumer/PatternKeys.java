package io.braid.client.consumer;

import io.braid.protocol.scan.NamedPartition;
import io.braid.protocol.scan.PatternSlots;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.agrona.collections.Int2IntHashMap;
import org.agrona.collections.Int2ObjectHashMap;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;

/**
 * Numbers the active partitions of a pattern, so that scans can treat them like the partitions of one topic. A key
 * consists of the partition's slot and a serial number, so a released key does not return for a long time. Guarded by
 * the {@link Fetcher}'s lock.
 */
final class PatternKeys {
    static final int NONE = -1;

    private static final class Topic {
        final String name;
        Uuid id = Uuid.ZERO_UUID; // zero while only the application has named the topic
        long version; // a metadata version at which the name had this id
        int firstKey = NONE; // of partition 0
        Int2IntHashMap otherKeys; // null while there are none

        Topic(String name) {
            this.name = name;
        }

        int key(int partition) {
            return partition == 0 ? firstKey : (otherKeys == null ? NONE : otherKeys.get(partition));
        }

        void put(int partition, int key) {
            if (partition == 0) {
                firstKey = key;
            } else {
                otherKeys = otherKeys == null ? new Int2IntHashMap(NONE) : otherKeys;
                otherKeys.put(partition, key);
            }
        }
    }

    private record Entry(Topic topic, int partition) {}

    private final char[] serials = new char[PatternSlots.COUNT];
    private final IntConsumer onDeleted;
    private Map<String, Topic> byName = new HashMap<>();
    private Int2ObjectHashMap<Entry> byKey = new Int2ObjectHashMap<>();

    /** @param onDeleted receives each key of a deleted topic, just before it is released */
    PatternKeys(IntConsumer onDeleted) {
        this.onDeleted = onDeleted;
    }

    static int slotOf(int key) {
        return key >>> Character.SIZE;
    }

    int size() {
        return byKey.size();
    }

    boolean contains(int key) {
        return byKey.containsKey(key);
    }

    NamedPartition get(int key) {
        Entry entry = byKey.get(key);
        return new NamedPartition(entry.topic().name, entry.topic().id, entry.partition());
    }

    /** Returns zero if the id is unknown. */
    Uuid idOf(String topic) {
        Topic known = byName.get(topic);
        return known == null ? Uuid.ZERO_UUID : known.id;
    }

    /** Returns a metadata version at which a topic with keys had its id. */
    long versionOf(String topic) {
        return byName.get(topic).version;
    }

    /** Returns the partition's key, or {@link #NONE}. */
    int find(String topic, int partition) {
        Topic known = byName.get(topic);
        return known == null ? NONE : known.key(partition);
    }

    /** Returns a key for a partition of whichever topic has this name. */
    int use(String topic, int partition) {
        return use(byName.computeIfAbsent(topic, Topic::new), partition);
    }

    /** Returns a key for a partition that existed at a metadata version, or {@link #NONE} if its topic has a successor. */
    int use(NamedPartition name, long version) {
        Topic topic = byName.computeIfAbsent(name.topic(), Topic::new);
        if (!topic.id.equals(name.topicId()) && !topic.id.equals(Uuid.ZERO_UUID)) {
            return delete(name.topic(), version) ? use(name, version) : NONE;
        }
        topic.id = name.topicId();
        topic.version = Math.max(topic.version, version);
        return use(topic, name.partition());
    }

    private int use(Topic topic, int partition) {
        int key = topic.key(partition);
        if (key == NONE) {
            int slot = PatternSlots.slotOf(topic.name, partition);
            int attempts = 0;
            do {
                if (attempts++ > Character.MAX_VALUE) {
                    throw new KafkaException("too many uncommitted partitions have the same hash as topic " + topic.name
                            + "; commit more often");
                }
                key = slot << Character.SIZE | serials[slot]++;
            } while (byKey.containsKey(key));
            topic.put(partition, key);
            byKey.put(key, new Entry(topic, partition));
        }
        return key;
    }

    /** Sets the id of a topic with keys, unless it has one. Returns whether it now has this id. */
    boolean identify(String name, Uuid id) {
        Topic topic = byName.get(name);
        topic.id = topic.id.equals(Uuid.ZERO_UUID) ? id : topic.id;
        return topic.id.equals(id);
    }

    /** Releases the keys of a topic that did not exist at a metadata version, unless it is newer. Returns whether it did. */
    boolean delete(String name, long version) {
        Topic topic = byName.get(name);
        if (topic == null || topic.version > version) {
            return false;
        }
        release(topic.firstKey);
        if (topic.otherKeys != null) {
            topic.otherKeys.forEachInt((partition, key) -> release(key));
        }
        byName.remove(name);
        return true;
    }

    private void release(int key) {
        if (key != NONE) {
            onDeleted.accept(key);
            byKey.remove(key);
        }
    }

    /** Releases all other keys. */
    void keepOnly(IntStream keys) {
        Int2ObjectHashMap<Entry> before = byKey;
        byName = new HashMap<>();
        byKey = new Int2ObjectHashMap<>();
        keys.filter(before::containsKey).forEach(key -> {
            Entry entry = before.get(key);
            Topic topic = entry.topic();
            if (byName.put(topic.name, topic) == null) {
                topic.firstKey = NONE;
                topic.otherKeys = null;
            }
            topic.put(entry.partition(), key);
            byKey.put(key, entry);
        });
    }
}
