package io.braid.broker.group;

import io.braid.broker.coordinator.CoordinatorFootprint;
import io.braid.broker.coordinator.MemoryAccount;
import io.braid.broker.group.record.CommittedOffset;
import io.braid.broker.group.record.GroupRecord;
import io.braid.broker.group.record.OffsetPending;
import io.braid.broker.group.record.OffsetSettled;
import io.braid.image.TopicImage;
import io.braid.protocol.scan.PatternSlots;
import io.braid.protocol.scan.RangeSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;

/** Offsets committed in open transactions, by producer and group. Owned by the core's thread. */
public final class PendingOffsets {
    private static final long NONE = Long.MIN_VALUE;

    /** The estimated heap usage of the index entries for one producer and group. */
    private static final int INDEX_BYTES = 480;

    /** Longer member ids are not remembered, because {@link #growth} does not include them. */
    private static final int MAX_COMMITTER_LENGTH = 256;

    private final MemoryAccount memory;

    private final Map<Long, OfProducer> byProducer = new LinkedHashMap<>();
    /** The same offsets, indexed by group and then by producer. */
    private final Map<String, Map<Long, GroupOffsets>> byGroup = new LinkedHashMap<>();

    private int size;

    private static final class OfProducer {
        final Map<String, GroupOffsets> byGroup = new LinkedHashMap<>();

        /** The member that committed all of a group's offsets, if known. The log does not store it. */
        final Map<String, String> committers = new HashMap<>(2);

        short epoch;
        long stamp;
    }

    PendingOffsets(MemoryAccount memory) {
        this.memory = memory;
    }

    void apply(OffsetPending record, String memberId) {
        OfProducer producer = byProducer.computeIfAbsent(record.producerId(), id -> new OfProducer());
        producer.epoch = record.producerEpoch();
        producer.stamp = record.stamp();
        GroupOffsets offsets = producer.byGroup.computeIfAbsent(record.groupId(), id -> new GroupOffsets(id));
        byGroup.computeIfAbsent(record.groupId(), id -> new LinkedHashMap<>()).put(record.producerId(), offsets);
        if (offsets.isEmpty() && !memberId.isEmpty() && memberId.length() <= MAX_COMMITTER_LENGTH) {
            producer.committers.put(record.groupId(), memberId);
            memory.add(record.groupId(), CoordinatorFootprint.of(memberId));
        } else if (!memberId.equals(producer.committers.get(record.groupId()))) {
            forgetCommitter(producer, record.groupId());
        }
        long before = bytes(offsets);
        size += offsets.put(record.topic(), record.topicId(), record.partition(), record.offset());
        memory.add(record.groupId(), bytes(offsets) - before);
    }

    void apply(OffsetSettled record) {
        OfProducer producer = byProducer.get(record.producerId());
        GroupOffsets offsets = producer == null ? null : producer.byGroup.get(record.groupId());
        long before = bytes(offsets);
        if (offsets == null || !offsets.remove(record.topic(), record.partition())) {
            return;
        }
        size--;
        memory.add(record.groupId(), bytes(offsets) - before);
        if (offsets.isEmpty()) {
            producer.byGroup.remove(record.groupId());
            forgetCommitter(producer, record.groupId());
            Map<Long, GroupOffsets> producers = byGroup.get(record.groupId());
            producers.remove(record.producerId());
            if (producers.isEmpty()) {
                byGroup.remove(record.groupId());
            }
        }
        if (producer.byGroup.isEmpty()) {
            byProducer.remove(record.producerId());
        }
    }

    private void forgetCommitter(OfProducer producer, String groupId) {
        String memberId = producer.committers.remove(groupId);
        if (memberId != null) {
            memory.add(groupId, -CoordinatorFootprint.of(memberId));
        }
    }

    /** Returns the member that committed a producer's pending offsets for a group, or "" if it is unknown. */
    public String committer(long producerId, String groupId) {
        return byProducer.get(producerId).committers.getOrDefault(groupId, "");
    }

    /** Returns the partitions of {@code among} with a pending offset whose {@link #committer} matches. */
    public RangeSet partitions(String groupId, TopicImage topic, RangeSet among, Predicate<String> committers) {
        return RangeSet.of(ofGroup(groupId).entrySet().stream()
                .filter(entry -> committers.test(committer(entry.getKey(), groupId)))
                .map(entry -> entry.getValue().indexed(topic.name(), topic.id()))
                .filter(Objects::nonNull)
                .flatMapToInt(offsets -> Arrays.stream(offsets.partitions()))
                .filter(among::contains));
    }

    /** Returns whether any of a pattern's slots has a pending offset whose {@link #committer} matches. */
    public boolean hasIn(String groupId, RangeSet slots, Predicate<String> committers) {
        boolean[] found = {false};
        ofGroup(groupId).forEach((producerId, offsets) -> {
            if (committers.test(committer(producerId, groupId))) {
                offsets.forEachOnHeap((topic, topicId, partition, offset) ->
                        found[0] |= slots.contains(PatternSlots.slotOf(topic, partition)));
            }
        });
        return found[0];
    }

    int size() {
        return size;
    }

    /** Returns the memory that a pending offset would add; the metadata may be null. */
    long growth(String groupId, long producerId, TopicImage topic, int partition, String metadata) {
        GroupOffsets offsets = ofGroup(groupId).get(producerId);
        return GroupOffsets.growth(offsets, groupId, topic, partition, metadata) + (offsets == null ? INDEX_BYTES : 0);
    }

    private static long bytes(GroupOffsets offsets) {
        return offsets == null || offsets.isEmpty() ? 0 : INDEX_BYTES + offsets.bytes();
    }

    /** Returns the groups with pending offsets. */
    Set<String> groupIds() {
        return new TreeSet<>(byGroup.keySet());
    }

    public boolean has(String groupId) {
        return byGroup.containsKey(groupId);
    }

    /** Returns whether an open transaction may change the group's offset for the partition. */
    public boolean has(String groupId, String topic, Uuid topicId, int partition) {
        return latestCommitMs(groupId, topic, topicId, partition) != NONE;
    }

    /** Returns the greatest commit time among the group's pending offsets for the partition, or {@link Long#MIN_VALUE}. */
    public long latestCommitMs(String groupId, String topic, Uuid topicId, int partition) {
        long latestMs = NONE;
        for (GroupOffsets offsets : ofGroup(groupId).values()) {
            CommittedOffset offset = offsets.getOnHeap(topic, topicId, partition);
            if (offset != null) {
                latestMs = Math.max(latestMs, offset.commitMs());
            }
        }
        return latestMs;
    }

    /** Returns whether another producer has a pending offset for the same group and partition. */
    public boolean hasCompetitor(OffsetPending pending) {
        return ofGroup(pending.groupId()).entrySet().stream()
                .anyMatch(other -> other.getKey() != pending.producerId()
                        && other.getValue().getOnHeap(pending.topic(), pending.topicId(), pending.partition()) != null);
    }

    private Map<Long, GroupOffsets> ofGroup(String groupId) {
        return byGroup.getOrDefault(groupId, Map.of());
    }

    /** Returns a producer's pending offsets if their transaction's stamp is at most {@code stamp}. */
    public List<OffsetPending> of(long producerId, long stamp) {
        List<OffsetPending> found = new ArrayList<>();
        OfProducer producer = byProducer.get(producerId);
        if (producer != null && producer.stamp <= stamp) {
            producer.byGroup.keySet().forEach(groupId -> forEach(producerId, producer, groupId, found::add));
        }
        return found;
    }

    /** Returns the tombstones of all pending offsets of a group. */
    List<OffsetSettled> tombstones(String groupId) {
        List<OffsetSettled> tombstones = new ArrayList<>();
        for (Map.Entry<Long, GroupOffsets> entry : ofGroup(groupId).entrySet()) {
            GroupOffsets offsets = entry.getValue();
            offsets.forEachOnHeap((topic, topicId, partition, offset) ->
                    tombstones.add(new OffsetSettled(groupId, entry.getKey(), topic, partition)));
        }
        return tombstones;
    }

    /** Returns the tombstones of a group's pending offsets for one partition. */
    public List<OffsetSettled> tombstones(String groupId, TopicImage topic, int partition) {
        return ofGroup(groupId).entrySet().stream()
                .filter(entry -> entry.getValue().getOnHeap(topic.name(), topic.id(), partition) != null)
                .map(entry -> new OffsetSettled(groupId, entry.getKey(), topic.name(), partition))
                .toList();
    }

    /** Emits the records that rebuild a group's pending offsets. */
    void snapshot(String groupId, Consumer<GroupRecord> records) {
        byProducer.forEach((producerId, producer) -> forEach(producerId, producer, groupId, records::accept));
    }

    private static void forEach(long producerId, OfProducer producer, String groupId, Consumer<OffsetPending> visitor) {
        GroupOffsets offsets = producer.byGroup.get(groupId);
        if (offsets != null) {
            offsets.forEachOnHeap((topic, topicId, partition, offset) -> visitor.accept(new OffsetPending(
                    groupId, producerId, producer.epoch, producer.stamp, topic, topicId, partition, offset)));
        }
    }
}
