package io.braid.broker.group;

import io.braid.broker.coordinator.CoordinatorFootprint;
import io.braid.broker.coordinator.CoordinatorMemory.Growth;
import io.braid.broker.coordinator.MemoryAccount;
import io.braid.broker.group.record.GroupRecord;
import io.braid.broker.group.record.TopicStarted;
import io.braid.image.TopicImage;
import io.braid.image.placement.Placement;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;

/**
 * Identifies the partitions that were created after a group started. Until the group commits in such
 * a partition, OffsetFetch returns offset 0, because a consumer with {@code auto.offset.reset=latest} would skip the records
 * that arrive before it discovers the partition.
 *
 * <p>{@link GroupStarts} decides, unless the group has a {@link TopicStarted}. That record covers partitions without
 * stamps: all at {@code metadata.version} 15, and the older ones of a view. Owned by the core's thread.
 */
public final class AddedPartitions {
    /** The result of {@link #first} if no partition counts as added. */
    static final int NONE = Integer.MAX_VALUE;

    /** The number of topics that a group tracks at {@code metadata.version} 15, apart from views. */
    private static final int MAX_TOPICS = 1_000;

    // Estimated heap bytes.
    private static final int GROUP_BYTES = 96;
    private static final int TOPIC_BYTES = 88;

    private final Map<String, Map<Uuid, Integer>> initialCounts = new TreeMap<>();
    private final MemoryAccount memory;
    private long size;

    AddedPartitions(MemoryAccount memory) {
        this.memory = memory;
    }

    /**
     * Returns the first added partition, which need not exist yet.
     *
     * @param member whether the caller is a member, which may still read a topic that its pattern no longer lists
     */
    public int first(DecisionContext context, String groupId, TopicImage topic, String user, boolean member) {
        Map<Uuid, Integer> counts = countsOf(groupId);
        Integer known = counts.get(topic.id());
        if (known != null) {
            return known;
        }
        int first = topic.isView() ? afterCommitted(context, groupId, topic) : NONE;
        GroupStarts starts = context.state().starts();
        boolean started = starts.has(groupId);
        if (started && ((member && hasPatterns(context, groupId)) || isSubscribed(context, groupId, topic))) {
            first = Math.min(first, starts.firstAfterStart(context, groupId, topic));
        }
        if (first == 0) {
            return 0;
        }
        if ((topic.isView() || (!started && counts.size() < MAX_TOPICS))
                && isSubscribed(context, groupId, topic)
                && context.admits(
                        groupId,
                        user,
                        bytes(groupId, counts.size() + 1) - bytes(groupId, counts.size()),
                        Growth.EXISTING)) {
            context.write(new TopicStarted(groupId, topic.id(), Math.min(first, topic.partitionCount())));
        }
        return first;
    }

    /**
     * Infers the first added partition of an untracked view, for a group that assigns partitions manually or started under
     * an earlier release. A view grows by entire placements, so the group has seen those up to its highest committed partition.
     */
    private static int afterCommitted(DecisionContext context, String groupId, TopicImage view) {
        if (!(context.state().offsets(groupId, view.name(), view.id()) instanceof IndexedOffsets offsets)) {
            return NONE;
        }
        int[] committed = offsets.partitions();
        return view.placements().stream()
                .mapToInt(Placement::fromPartition)
                .filter(from -> from > committed[committed.length - 1])
                .findFirst()
                .orElse(view.partitionCount());
    }

    private static boolean hasPatterns(DecisionContext context, String groupId) {
        return context.group(groupId)
                .filter(group -> !group.subscribedPatterns().isEmpty())
                .isPresent();
    }

    private static boolean isSubscribed(DecisionContext context, String groupId, TopicImage topic) {
        return context.group(groupId)
                .filter(group -> !group.usesQueues()
                        && group.knowsSubscriptions()
                        && group.isSubscribedTo(topic.id(), topic.name()))
                .isPresent();
    }

    /** Forgets the deleted topics of a group, and those for which it has neither a subscriber nor an offset. */
    public void expire(DecisionContext context, String groupId) {
        context.state().starts().sweep(context, groupId);
        for (Uuid topicId : List.copyOf(countsOf(groupId).keySet())) {
            if (context.image()
                    .topic(topicId)
                    .filter(topic -> isSubscribed(context, groupId, topic)
                            || context.state().offsets(groupId, topic.name(), topicId) != null)
                    .isEmpty()) {
                context.write(TopicStarted.tombstone(groupId, topicId));
            }
        }
    }

    /** Treats no existing partition of a topic as added, because its offsets are being deleted. */
    public void forget(DecisionContext context, String groupId, Uuid topicId) {
        context.image()
                .topic(topicId)
                .ifPresent(topic -> context.state().starts().restart(context, groupId, topic));
        if (countsOf(groupId).containsKey(topicId)) {
            context.write(TopicStarted.tombstone(groupId, topicId));
        }
    }

    void apply(TopicStarted record) {
        String groupId = record.groupId();
        Map<Uuid, Integer> counts = initialCounts.computeIfAbsent(groupId, id -> new TreeMap<>());
        int before = counts.size();
        if (record.isTombstone()) {
            counts.remove(record.topicId());
        } else {
            counts.put(record.topicId(), record.partitionCount());
        }
        size += counts.size() - before;
        memory.add(groupId, bytes(groupId, counts.size()) - bytes(groupId, before));
        if (counts.isEmpty()) {
            initialCounts.remove(groupId);
        }
    }

    void snapshot(String groupId, Consumer<GroupRecord> records) {
        countsOf(groupId).forEach((topicId, count) -> records.accept(new TopicStarted(groupId, topicId, count)));
    }

    Set<String> groupIds() {
        return initialCounts.keySet();
    }

    /** Returns the number of records in a snapshot of all groups. */
    long size() {
        return size;
    }

    private Map<Uuid, Integer> countsOf(String groupId) {
        return initialCounts.getOrDefault(groupId, Map.of());
    }

    private static long bytes(String groupId, int topics) {
        return topics == 0
                ? 0
                : GROUP_BYTES
                        + CoordinatorFootprint.of(groupId)
                        + (long) topics * (TOPIC_BYTES + CoordinatorFootprint.ofRepeatedNames(groupId.length()));
    }
}
