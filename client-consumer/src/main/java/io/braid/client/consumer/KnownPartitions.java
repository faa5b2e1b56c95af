package io.braid.client.consumer;

import io.braid.protocol.scan.Matches;
import io.braid.protocol.scan.NamedPartition;
import io.braid.protocol.scan.RangeSet;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Partitions that the application knows by name, with the id of the topic that each name stood for. Guarded by the
 * {@link Fetcher}'s lock.
 */
final class KnownPartitions {
    private static final class Topic {
        Uuid id = Uuid.ZERO_UUID;
        long version; // a metadata version at which the name had this id
        final BitSet current = new BitSet();
        BitSet deleted; // the partitions that are known only from earlier topics of this name, or null

        void retire() {
            if (!current.isEmpty()) {
                deleted = deleted == null ? new BitSet() : deleted;
                deleted.or(current);
                current.clear();
            }
        }

        Stream<NamedPartition> named(String name) {
            return current.stream().mapToObj(partition -> new NamedPartition(name, id, partition));
        }
    }

    private final Map<String, Topic> topics = new LinkedHashMap<>(16, 0.75f, true);
    private long maxTopics;
    private String prefix;
    private long oldestVersion = Long.MAX_VALUE;

    /** @param maxTopics the number of topics beyond which the least recently used one is forgotten */
    KnownPartitions(long maxTopics) {
        this.maxTopics = maxTopics;
    }

    /** Raises the limit for an application that itself holds this many offsets. */
    void reserve(int offsets) {
        maxTopics = Math.max(maxTopics, 2L * offsets);
    }

    /** Returns whether the partition is new. */
    boolean add(String name, Uuid id, int partition, long version) {
        Topic topic = topics.computeIfAbsent(name, any -> new Topic());
        if (!topic.id.equals(id)) {
            topic.retire();
            topic.id = id;
            topic.version = version;
            cover(name, version);
            if (topics.size() > maxTopics) {
                topics.remove(topics.keySet().iterator().next());
            }
        }
        if (topic.deleted != null) {
            topic.deleted.clear(partition);
        }
        boolean added = !topic.current.get(partition);
        topic.current.set(partition);
        return added;
    }

    private void cover(String name, long version) {
        oldestVersion = Math.min(oldestVersion, version);
        prefix = prefix == null ? name : prefix;
        while (!name.startsWith(prefix)) {
            prefix = prefix.substring(0, prefix.length() - 1);
        }
    }

    /** Passes on the common prefix of all topics and the oldest of their versions, unless there are no topics. */
    void withPrefix(ObjLongConsumer<String> action) {
        if (!isEmpty()) {
            action.accept(prefix, oldestVersion);
        }
    }

    boolean isEmpty() {
        return topics.isEmpty();
    }

    Set<String> names() {
        return topics.keySet();
    }

    boolean contains(NamedPartition name) {
        Topic topic = topics.get(name.topic());
        return topic != null && topic.id.equals(name.topicId()) && topic.current.get(name.partition());
    }

    /** Returns a partition with its id and version, or nothing if it is unknown or deleted. */
    Matches find(TopicPartition name) {
        Topic topic = topics.get(name.topic());
        return topic == null || !topic.current.get(name.partition())
                ? Matches.NONE
                : new Matches(topic.version, List.of(new NamedPartition(name.topic(), topic.id, name.partition())));
    }

    /** Returns whether a name stands for another topic than the one with this id, which is zero for none. */
    boolean differs(String name, Uuid id) {
        Topic topic = topics.get(name);
        return topic != null && !topic.current.isEmpty() && !topic.id.equals(id);
    }

    /** Returns whether the application knows a partition only from a deleted topic. The current id is zero if unknown. */
    boolean isDeleted(TopicPartition name, Uuid currentId) {
        Topic topic = topics.get(name.topic());
        if (topic == null || name.partition() < 0) {
            return false;
        }
        return topic.current.get(name.partition())
                ? !currentId.equals(Uuid.ZERO_UUID) && !currentId.equals(topic.id)
                : topic.deleted != null && topic.deleted.get(name.partition());
    }

    /** Records the id that a name had at a metadata version, or zero for none. Returns the partitions that were deleted. */
    List<NamedPartition> update(String name, Uuid id, long version) {
        Topic topic = topics.get(name);
        if (topic == null || topic.id.equals(id) || topic.version > version) {
            return List.of();
        }
        List<NamedPartition> deleted = topic.named(name).toList();
        topic.retire();
        return deleted;
    }

    /** Returns the partitions in some slots, except those that are known to be deleted. */
    List<NamedPartition> in(RangeSet slots) {
        return topics.entrySet().stream()
                .flatMap(entry -> entry.getValue().named(entry.getKey()))
                .filter(name -> slots.contains(name.slot()))
                .toList();
    }

    void remove(String name) {
        topics.remove(name);
    }

    void remove(String name, int partition) {
        topics.computeIfPresent(name, (any, topic) -> {
            topic.current.clear(partition);
            if (topic.deleted != null) {
                topic.deleted.clear(partition);
            }
            return topic.current.isEmpty() && (topic.deleted == null || topic.deleted.isEmpty()) ? null : topic;
        });
    }
}
