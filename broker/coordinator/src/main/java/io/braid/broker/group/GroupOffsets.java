package io.braid.broker.group;

import io.braid.broker.coordinator.Footprint;
import io.braid.image.TopicImage;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/**
 * The committed offsets of one group, by topic name and partition. Offsets are tied to the topic id, so a topic that is
 * recreated under the same name starts without any. Owned by the core's thread.
 */
final class GroupOffsets {
    // Estimated heap bytes of: this object with its map entries in GroupState, a topic, a topic's map, and an offset.
    private static final int GROUP_BYTES = 400;
    private static final int TOPIC_BYTES = 56;
    private static final int MAP_BYTES = 120;
    private static final int OFFSET_BYTES = 72;

    private final NavigableMap<String, TopicOffsets> byTopic = new TreeMap<>();
    private final int idLength;
    private long bytes;

    GroupOffsets(String groupId) {
        idLength = groupId.length();
        bytes = GROUP_BYTES + 2 * Footprint.of(groupId);
    }

    @FunctionalInterface
    interface Visitor {
        void visit(String topic, Uuid topicId, int partition, CommittedOffset offset);
    }

    boolean isEmpty() {
        return byTopic.isEmpty();
    }

    /** Returns whether there are offsets for this topic id, as opposed to an earlier topic with the same name. */
    boolean has(String topic, Uuid topicId) {
        TopicOffsets topicOffsets = byTopic.get(topic);
        return topicOffsets != null && topicOffsets.isOf(topicId);
    }

    /** Returns the offset, or null if there is none. */
    CommittedOffset get(String topic, Uuid topicId, int partition) {
        TopicOffsets topicOffsets = byTopic.get(topic);
        return topicOffsets != null && topicOffsets.isOf(topicId) ? topicOffsets.get(partition) : null;
    }

    /**
     * Stores an offset and drops those of an earlier topic with the same name. Returns the change in the number of
     * offsets.
     */
    int put(String topic, Uuid topicId, int partition, CommittedOffset offset) {
        int removed = 0;
        TopicOffsets topicOffsets = byTopic.get(topic);
        if (topicOffsets == null || !topicOffsets.isOf(topicId)) {
            removed = topicOffsets == null ? 0 : topicOffsets.size();
            forEach(topic, (name, id, former, any) -> remove(name, former));
            topicOffsets = new TopicOffsets(topicId);
            byTopic.put(topic, topicOffsets);
        }
        CommittedOffset previous = topicOffsets.put(partition, offset);
        bytes += Footprint.of(offset.metadata())
                + (previous == null ? entryBytes(topic, topicOffsets.size() - 1) : -Footprint.of(previous.metadata()));
        return (previous == null ? 1 : 0) - removed;
    }

    /** Removes an offset and returns whether it existed. */
    boolean remove(String topic, int partition) {
        TopicOffsets topicOffsets = byTopic.get(topic);
        CommittedOffset removed = topicOffsets == null ? null : topicOffsets.remove(partition);
        if (removed == null) {
            return false;
        }
        bytes -= entryBytes(topic, topicOffsets.size()) + Footprint.of(removed.metadata());
        if (topicOffsets.size() == 0) {
            byTopic.remove(topic);
        }
        return true;
    }

    /** Returns the estimated heap usage, or 0 if there are no offsets, since the state then discards this object. */
    long bytes() {
        return isEmpty() ? 0 : bytes;
    }

    /**
     * Returns an upper bound on how much {@link #put} would raise {@link #bytes}.
     *
     * @param offsets null if the group has none
     * @param metadata null if the offset has none
     */
    static long growth(GroupOffsets offsets, String groupId, TopicImage topic, int partition, String metadata) {
        long metadataBytes = metadata == null ? 0 : Footprint.of(metadata);
        if (offsets == null) {
            GroupOffsets empty = new GroupOffsets(groupId);
            return empty.bytes + empty.entryBytes(topic.name(), 0) + metadataBytes;
        }
        TopicOffsets topicOffsets = offsets.byTopic.get(topic.name());
        if (topicOffsets == null || !topicOffsets.isOf(topic.id())) {
            return offsets.entryBytes(topic.name(), 0) + metadataBytes;
        }
        CommittedOffset previous = topicOffsets.get(partition);
        return metadataBytes
                + (previous == null
                        ? offsets.entryBytes(topic.name(), topicOffsets.size())
                        : -Footprint.of(previous.metadata()));
    }

    /** Returns the heap bytes of a new offset, excluding metadata, if its topic already has {@code others} offsets. */
    private long entryBytes(String topic, int others) {
        long container = others == 0 ? TOPIC_BYTES + Footprint.of(topic) : others == 1 ? MAP_BYTES : 0;
        return container + OFFSET_BYTES + Footprint.ofRepeatedNames(idLength + topic.length());
    }

    int topicCount() {
        return byTopic.size();
    }

    /** Returns the names of the topics with offsets, in ascending order. */
    List<String> topics() {
        return List.copyOf(byTopic.keySet());
    }

    /** Returns the topic names from {@code name} on. The set is not a copy and is valid until the next change. */
    Set<String> topicsFrom(String name) {
        return byTopic.tailMap(name, true).keySet();
    }

    /** Visits topics and the partitions of each in ascending order. */
    void forEach(Visitor visitor) {
        for (String topic : List.copyOf(byTopic.keySet())) {
            forEach(topic, visitor);
        }
    }

    /** Visits the partitions of a topic in ascending order. The visitor may remove the current offset. */
    void forEach(String topic, Visitor visitor) {
        TopicOffsets topicOffsets = byTopic.get(topic);
        if (topicOffsets != null) {
            Uuid topicId = topicOffsets.topicId();
            for (int partition : topicOffsets.partitions()) {
                visitor.visit(topic, topicId, partition, topicOffsets.get(partition));
            }
        }
    }

    int size() {
        return byTopic.values().stream().mapToInt(TopicOffsets::size).sum();
    }
}
