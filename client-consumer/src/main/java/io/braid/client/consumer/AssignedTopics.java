package io.braid.client.consumer;

import io.braid.protocol.scan.RangeSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * The assigned partitions, indexed by topic name and topic id. A topic is present while it has assigned partitions, and
 * is indexed by id once its id is known. Guarded by the {@link Fetcher}'s lock.
 */
final class AssignedTopics {
    private final Map<String, AssignedTopic> byName = new HashMap<>();
    private final Map<Uuid, AssignedTopic> byId = new HashMap<>();
    private PartitionSet set = PartitionSet.EMPTY;

    /** Returns the assignment, without topic ids. */
    PartitionSet set() {
        return set;
    }

    /** Extends the assignment and returns the new partitions. The caller must then call {@link #add} for each. */
    PartitionSet extend(PartitionSet added) {
        PartitionSet fresh = added.withoutIds().minus(set);
        set = set.union(fresh);
        return fresh;
    }

    AssignedPartition add(AssignedTopic topic, int number) {
        AssignedPartition partition = new AssignedPartition(topic, number);
        topic.partitions.put(number, partition);
        return partition;
    }

    /**
     * Reduces the assignment and returns the affected partitions. The caller must then call {@link #remove} for each.
     */
    List<AssignedPartition> reduce(PartitionSet removed) {
        PartitionSet gone = removed.withoutIds().intersect(set);
        set = set.minus(gone);
        return find(gone);
    }

    void remove(AssignedPartition partition) {
        partition.topic.partitions.remove(partition.partition);
        release(partition.topic);
    }

    /** Removes a topic if it has no partitions left. */
    void release(AssignedTopic topic) {
        if (topic.partitions.isEmpty() && topic.scanned == null) {
            byName.remove(topic.name);
            byId.remove(topic.id);
        }
    }

    Collection<AssignedTopic> topics() {
        return byName.values();
    }

    /** Returns the topic, creating it if necessary. */
    AssignedTopic use(String name) {
        return byName.computeIfAbsent(name, AssignedTopic::new);
    }

    /** Returns null if the topic has no assigned partitions. */
    AssignedTopic named(String name) {
        return byName.get(name);
    }

    /** Returns null if no topic has this id. */
    AssignedTopic identified(Uuid id) {
        return byId.get(id);
    }

    /** @param id zero if unknown */
    void identify(AssignedTopic topic, Uuid id) {
        byId.remove(topic.id);
        topic.id = id;
        if (!id.equals(Uuid.ZERO_UUID)) {
            byId.put(id, topic);
        }
    }

    /** Returns whether requests can identify all topics by id. */
    boolean haveIds() {
        return byId.size() == byName.size();
    }

    /** Returns the partitions in {@code wanted} that are assigned, except scanned ones without a row. */
    List<AssignedPartition> find(PartitionSet wanted) {
        List<AssignedPartition> found = new ArrayList<>();
        for (String name : wanted.topicNames()) {
            AssignedTopic topic = byName.get(name);
            RangeSet numbers = wanted.rangesOf(name);
            if (topic != null
                    && (topic.partitions.size() < numbers.size() || topic.scanned instanceof ScannedPattern)) {
                topic.partitions.values().stream()
                        .filter(row ->
                                numbers.contains(topic.scanned == null ? row.partition : topic.scanned.slotOf(row.key)))
                        .forEach(found::add);
            } else if (topic != null) {
                numbers.stream()
                        .mapToObj(topic.partitions::get)
                        .filter(Objects::nonNull)
                        .forEach(found::add);
            }
        }
        return found;
    }

    /** @throws IllegalStateException if the partition is not assigned */
    AssignedPartition get(TopicPartition name) {
        AssignedTopic topic = byName.get(name.topic());
        AssignedPartition partition = topic == null ? null : topic.partitions.get(name.partition());
        if (partition == null) {
            throw new IllegalStateException(name + " is not assigned");
        }
        return partition;
    }

    /** Returns whether this instance is still assigned. A reassigned partition gets a new instance. */
    boolean contains(AssignedPartition partition) {
        AssignedTopic topic = byName.get(partition.topic.name);
        return topic != null && partition.equals(topic.partitions.get(partition.partition));
    }
}
