package io.braid.broker.group;

import io.braid.broker.coordinator.CoordinatorFootprint;
import io.braid.broker.coordinator.CoordinatorMemory.Growth;
import io.braid.broker.coordinator.MemoryAccount;
import io.braid.broker.group.TopicResumePoints.Owned;
import io.braid.image.TopicImage;
import io.braid.protocol.scan.PatternSlots;
import io.braid.protocol.scan.RangeSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/**
 * The resume points of all groups of a core. They are never written to the log, and discarding one is always safe,
 * because a consumer without a point compares its committed offsets with the log. Owned by the core's thread.
 *
 * <p>A point says that the group has committed everything before a position in each shard, apart from listed
 * partitions. The next owner scans from there, and looks up offsets only for the batches that existed when it started.
 * After an orderly revocation, the point also says how far the group has read, which ends those lookups early. The
 * coordinator discards a point when anyone but its owner changes a covered offset. The owner removes it before it
 * lowers an offset, because the coordinator reads no old offset during a commit. Losing a point costs one survey, so
 * points need no record format, and a restore or promotion cannot leave a stale one.
 */
public final class ResumePoints {
    /** The maximum estimated heap usage of one group's points. */
    public static final int GROUP_BYTES = 2 << 20;

    private static final RangeSet ALL = RangeSet.range(0, Integer.MAX_VALUE);

    private static final class OfGroup {
        final Map<Uuid, TopicResumePoints> byTopic = new HashMap<>();
        long bytes;

        /** The id of the {@link PatternSlots} to which all points belong, or zero. */
        Uuid kind = Uuid.ZERO_UUID;
    }

    private final Map<String, OfGroup> byGroup = new HashMap<>();
    private final MemoryAccount memory;

    ResumePoints(MemoryAccount memory) {
        this.memory = memory;
    }

    /** Stores a point that overlaps no other, unless memory is short. Points never use the node's reserve. */
    public void offer(String groupId, Uuid topicId, Owned owned, String user, long nowMs) {
        keepOnly(groupId, kindOf(topicId));
        OfGroup group = byGroup.getOrDefault(groupId, new OfGroup());
        long bytes = bytes(groupId, owned);
        if (!owned.point.partitions().isEmpty()
                && group.bytes + bytes <= GROUP_BYTES
                && !memory.isNodeNearlyFull()
                && memory.admits(groupId, user, bytes, Growth.NEW, nowMs)) {
            byGroup.put(groupId, group);
            group.kind = kindOf(topicId);
            group.byTopic
                    .computeIfAbsent(topicId, id -> new TopicResumePoints())
                    .add(owned);
            group.bytes += bytes;
            memory.add(groupId, bytes);
        }
    }

    /** Removes and returns every point that covers any of the partitions. */
    public Set<Owned> take(String groupId, Uuid topicId, RangeSet partitions) {
        TopicResumePoints topic = of(groupId, topicId);
        Set<Owned> taken = topic == null ? Set.of() : topic.overlapping(partitions);
        taken.forEach(owned -> remove(groupId, topicId, owned));
        return taken;
    }

    /**
     * Discards the point that covers a changed offset, unless the point's owner committed the offset.
     *
     * @param memberId the committing member, or "" for any other change
     */
    void onOffsetChanged(String groupId, String topicName, Uuid topicId, int partition, String memberId) {
        OfGroup group = byGroup.get(groupId);
        boolean slots = group != null && PatternSlots.isId(group.kind);
        Uuid id = slots ? group.kind : topicId;
        TopicResumePoints topic = group == null ? null : group.byTopic.get(id);
        Owned owned =
                topic == null ? null : topic.covering(slots ? PatternSlots.slotOf(topicName, partition) : partition);
        if (owned != null && !owned.memberId.equals(memberId)) {
            remove(groupId, id, owned);
        } else if (owned != null) {
            owned.advanced = true;
        }
    }

    /**
     * Discards a group's points unless they are of one kind, because members keep only the points of their assignments true.
     *
     * @param kind the id of {@link PatternSlots}, or zero for the points of topics
     */
    public void keepOnly(String groupId, Uuid kind) {
        OfGroup group = byGroup.get(groupId);
        if (group != null && !group.kind.equals(kind)) {
            onGroupRemoved(groupId);
        }
    }

    private static Uuid kindOf(Uuid topicId) {
        return PatternSlots.isId(topicId) ? topicId : Uuid.ZERO_UUID;
    }

    void onGroupRemoved(String groupId) {
        OfGroup group = byGroup.remove(groupId);
        if (group != null) {
            memory.add(groupId, -group.bytes);
        }
    }

    public void onTopicsDeleted(Collection<TopicImage> topics) {
        if (byGroup.isEmpty()) {
            return;
        }
        Set<Uuid> deleted = topics.stream().map(TopicImage::id).collect(Collectors.toSet());
        for (String groupId : List.copyOf(byGroup.keySet())) {
            for (Uuid topicId : List.copyOf(byGroup.get(groupId).byTopic.keySet())) {
                if (deleted.contains(topicId)) {
                    take(groupId, topicId, ALL);
                }
            }
        }
    }

    private TopicResumePoints of(String groupId, Uuid topicId) {
        OfGroup group = byGroup.get(groupId);
        return group == null ? null : group.byTopic.get(topicId);
    }

    private void remove(String groupId, Uuid topicId, Owned owned) {
        OfGroup group = byGroup.get(groupId);
        TopicResumePoints topic = group.byTopic.get(topicId);
        topic.remove(owned);
        group.bytes -= bytes(groupId, owned);
        memory.add(groupId, -bytes(groupId, owned));
        if (topic.isEmpty()) {
            group.byTopic.remove(topicId);
        }
        if (group.byTopic.isEmpty()) {
            byGroup.remove(groupId);
        }
    }

    private static long bytes(String groupId, Owned owned) {
        return CoordinatorFootprint.of(groupId) + owned.bytes();
    }
}
