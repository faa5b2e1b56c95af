package io.braid.broker.group;

import io.braid.broker.coordinator.CoordinatorFootprint;
import io.braid.broker.coordinator.CoordinatorMemory.Growth;
import io.braid.broker.coordinator.MemoryAccount;
import io.braid.broker.group.record.GroupRecord;
import io.braid.broker.group.record.GroupStarted;
import io.braid.broker.pattern.ScanPattern;
import io.braid.image.CreationStamps;
import io.braid.image.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Stores the version of the metadata at which each group started, for comparison with {@link CreationStamps}.
 *
 * <p>A group that later subscribes to a long-existing topic expects {@code auto.offset.reset} to apply. But a client that
 * resolves a pattern itself also just adds a name to its subscription. The start therefore advances once a running group has
 * had {@link #DISCOVERY_MS} to subscribe to the new topics. Before that, it is <em>pinned</em> for each subscribed pattern,
 * and for each subscribed name that still depends on it. If the pins do not fit in memory, the start stays, so no limit
 * makes a group skip records. Owned by the core's thread.
 */
public final class GroupStarts {
    /** Three times the default interval at which Kafka's clients refresh their metadata. */
    static final long DISCOVERY_MS = 15 * 60_000;

    private static final String ALL = "";
    private static final String PREFIX = "*";

    /** The estimated heap usage of a record, and of its group's table. */
    private static final int RECORD_BYTES = 200;

    private static final class Starts {
        final Map<String, GroupStarted> byScope = new TreeMap<>();

        /** The version to which the start advances next, or -1, and when it was current. A reload only delays the advance. */
        long nextVersion = -1;

        long nextSinceMs;

        GroupStarted of(String topic) {
            GroupStarted named = byScope.get(topic);
            if (named != null) {
                return named;
            }
            GroupStarted earliest = byScope.get(ALL);
            for (int length = 0; byScope.size() > 1 && length <= topic.length(); length++) {
                GroupStarted pin = byScope.get(PREFIX + topic.substring(0, length));
                earliest = pin != null && pin.version() <= earliest.version() ? pin : earliest;
            }
            return earliest;
        }
    }

    private final Map<String, Starts> groups = new TreeMap<>();
    private final MemoryAccount memory;
    private long size;

    GroupStarts(MemoryAccount memory) {
        this.memory = memory;
    }

    public boolean has(String groupId) {
        Starts starts = groups.get(groupId);
        return starts != null && starts.byScope.containsKey(ALL);
    }

    /** Starts a group with its first member. The admission of the group covers this one record. */
    public void onRequest(DecisionContext context, Group group) {
        if (!group.isEmpty() && commitsOffsets(group)) {
            start(context, group.groupId(), false);
        }
    }

    /** Starts a group now, unless it has a start. */
    public void start(DecisionContext context, String groupId, boolean copied) {
        if (!has(groupId)) {
            context.write(new GroupStarted(groupId, ALL, context.image().version(), copied));
        }
    }

    /** Returns the first partition that was created after the start of a group that {@link #has} one, or the partition count. */
    int firstAfterStart(DecisionContext context, String groupId, TopicImage topic) {
        GroupStarted start = groups.get(groupId).of(topic.name());
        // A link does not copy the start, so any topic with a stamp at the source may have been new there.
        return start.copied() && CreationStamps.of(topic.sourceId()) > 0
                ? 0
                : CreationStamps.firstAfter(start.version(), topic, context.image());
    }

    /** Makes {@code auto.offset.reset} apply to the existing partitions of a topic again. */
    void restart(DecisionContext context, String groupId, TopicImage topic) {
        if (has(groupId) && firstAfterStart(context, groupId, topic) < topic.partitionCount()) {
            tryWrite(
                    context,
                    new GroupStarted(groupId, topic.name(), context.image().version(), false));
        }
    }

    /** Removes the starts of a group that no longer exists, and advances the start of a stable one. */
    void sweep(DecisionContext context, String groupId) {
        Group group = context.group(groupId).orElse(null);
        if (!context.exists(groupId) || (group != null && group.usesQueues())) {
            recordsOf(groupId).forEach(start -> context.write(GroupStarted.tombstone(groupId, start.scope())));
        } else if (group != null && commitsOffsets(group)) {
            start(context, groupId, false); // for a group that has been empty since an upgrade
            if (has(groupId) && group.stateName().equals("Stable")) {
                advance(context, group, groups.get(groupId));
            }
        }
    }

    private void advance(DecisionContext context, Group group, Starts starts) {
        GroupStarted start = starts.byScope.get(ALL);
        if (starts.nextVersion > start.version()) {
            if (context.nowMs() - starts.nextSinceMs < DISCOVERY_MS
                    || !updatePins(context, changedPins(context, group, starts))) {
                return;
            }
            context.write(new GroupStarted(group.groupId(), ALL, starts.nextVersion, false));
        }
        starts.nextVersion = context.image().version();
        starts.nextSinceMs = context.nowMs();
    }

    /** Keeps the pins of former patterns, because a later pattern may match the same idle topics. */
    private List<GroupStarted> changedPins(DecisionContext context, Group group, Starts starts) {
        List<GroupStarted> changes = new ArrayList<>();
        for (GroupStarted pin : starts.byScope.values()) {
            if (!pin.scope().equals(ALL)
                    && !pin.scope().startsWith(PREFIX)
                    && pin.version() <= starts.nextVersion
                    && context.image()
                            .topic(pin.scope())
                            .filter(topic -> reads(context, group, topic))
                            .isEmpty()) {
                changes.add(GroupStarted.tombstone(group.groupId(), pin.scope()));
            }
        }
        group.subscribedPatterns().stream()
                .map(regex ->
                        PREFIX + ScanPattern.of(regex).map(ScanPattern::prefix).orElse(""))
                .filter(scope -> !starts.byScope.containsKey(scope))
                .forEach(scope -> changes.add(starts.byScope.get(ALL).withScope(scope)));
        group.subscribedNames().stream()
                .filter(name -> !starts.byScope.containsKey(name)
                        && context.image()
                                .topic(name)
                                .filter(topic -> needsPin(context, group.groupId(), topic))
                                .isPresent())
                .sorted()
                .forEach(name -> changes.add(starts.of(name).withScope(name)));
        return changes;
    }

    private boolean needsPin(DecisionContext context, String groupId, TopicImage topic) {
        return firstAfterStart(context, groupId, topic) < topic.partitionCount()
                && !(context.state().offsets(groupId, topic.name(), topic.id()) instanceof IndexedOffsets offsets
                        && offsets.size() == topic.partitionCount());
    }

    private static boolean reads(DecisionContext context, Group group, TopicImage topic) {
        return group.isSubscribedTo(topic.id(), topic.name())
                || context.state().offsets(group.groupId(), topic.name(), topic.id()) != null;
    }

    /** Returns false if a later sweep must continue. */
    private static boolean updatePins(DecisionContext context, List<GroupStarted> changes) {
        long leftBytes = context.stepBytes();
        for (GroupStarted change : changes) {
            leftBytes -= bytes(change);
            if (leftBytes < 0 || !tryWrite(context, change)) {
                return false;
            }
        }
        return true;
    }

    private static boolean tryWrite(DecisionContext context, GroupStarted pin) {
        boolean fits = pin.isTombstone() || context.admits(pin.groupId(), "", bytes(pin), Growth.EXISTING);
        if (fits) {
            context.write(pin);
        }
        return fits;
    }

    private static boolean commitsOffsets(Group group) {
        return !group.usesQueues() && group.knowsSubscriptions();
    }

    void apply(GroupStarted record) {
        Map<String, GroupStarted> byScope = groups.computeIfAbsent(record.groupId(), id -> new Starts()).byScope;
        int before = byScope.size();
        byScope.compute(record.scope(), (scope, old) -> record.isTombstone() ? null : record);
        size += byScope.size() - before;
        memory.add(record.groupId(), bytes(record) * (byScope.size() - before));
        if (byScope.isEmpty()) {
            groups.remove(record.groupId());
        }
    }

    void snapshot(String groupId, Consumer<GroupRecord> records) {
        recordsOf(groupId).forEach(records);
    }

    Set<String> groupIds() {
        return groups.keySet();
    }

    /** Returns the number of records in a snapshot of all groups. */
    long size() {
        return size;
    }

    private List<GroupStarted> recordsOf(String groupId) {
        Starts starts = groups.get(groupId);
        return starts == null ? List.of() : List.copyOf(starts.byScope.values());
    }

    private static long bytes(GroupStarted record) {
        return RECORD_BYTES + CoordinatorFootprint.of(record.groupId()) + CoordinatorFootprint.of(record.scope());
    }
}
