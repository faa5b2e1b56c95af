package io.braid.broker.group;

import io.braid.broker.coordinator.CoordinatorFootprint;
import io.braid.broker.coordinator.CoordinatorState;
import io.braid.broker.coordinator.MemoryAccount;
import io.braid.broker.feed.Change;
import io.braid.broker.feed.ChangeJournal;
import io.braid.broker.group.record.ClassicGroupChanged;
import io.braid.broker.group.record.ClassicGroupRemoved;
import io.braid.broker.group.record.CommittedOffset;
import io.braid.broker.group.record.ConsumerGroupRecord;
import io.braid.broker.group.record.GroupRecord;
import io.braid.broker.group.record.GroupStarted;
import io.braid.broker.group.record.OffsetCommitted;
import io.braid.broker.group.record.OffsetPending;
import io.braid.broker.group.record.OffsetRemoved;
import io.braid.broker.group.record.OffsetSettled;
import io.braid.broker.group.record.TopicStarted;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;

/**
 * The groups and committed offsets of one partition of {@code __consumer_offsets}. Only {@link #apply} changes
 * persistent state. Owned by the core's thread.
 */
public final class GroupState implements CoordinatorState<GroupRecord> {
    private final GroupProtocols protocols;
    private final GroupConfig config;
    private final NavigableMap<String, Group> groups = new TreeMap<>();
    private final NavigableMap<String, GroupOffsets> offsets = new TreeMap<>();
    private final PendingOffsets pending;
    private final GroupStarts starts;
    private final AddedPartitions addedPartitions;
    private final ResumePoints resumePoints;
    private final MemoryAccount memory;
    private final OffsetStore store;
    private final OffsetRemovals removals = new OffsetRemovals();

    /** Appends the stored offsets to the log again, for a snapshot. */
    private final PageScans copies = new PageScans((context, topic, page, slot, offset) -> context.rewrite(
            new OffsetCommitted(topic.groupId(), topic.name(), topic.topicId(), page.partition(slot), offset)));

    private final OverflowScans overflowCopies = new OverflowScans();
    private final OverflowScans sweeps = new OverflowScans();

    /** The size of each group in bytes, as last reported to the memory account. */
    private final Map<String, Long> groupBytes = new HashMap<>();

    /** Groups whose size may have changed since {@link #updateAccount}. */
    private final ArrayDeque<String> changed = new ArrayDeque<>();

    /** The offsets that changed recently, for the links of other clusters. */
    private final ChangeJournal<Change> journal = new ChangeJournal<>(
            change -> (int) (CoordinatorFootprint.of(change.group()) + CoordinatorFootprint.of(change.topic())));

    private long offsetCount;

    public GroupState(GroupProtocols protocols, GroupConfig config, MemoryAccount memory, OffsetStore store) {
        this.memory = memory;
        this.store = store;
        this.pending = new PendingOffsets(memory);
        this.starts = new GroupStarts(memory);
        this.addedPartitions = new AddedPartitions(memory);
        this.resumePoints = new ResumePoints(memory);
        this.protocols = protocols;
        this.config = config;
    }

    /** Applies a record, either newly written or replayed. */
    public void apply(GroupRecord record) {
        apply(record, "");
    }

    /** Like {@link #apply(GroupRecord)}, with the id of the member that commits the record's offset, or "". */
    void apply(GroupRecord record, String memberId) {
        if (record instanceof OffsetCommitted committed) {
            resumePoints.onOffsetChanged(
                    committed.groupId(), committed.topic(), committed.topicId(), committed.partition(), memberId);
            changeOffsets(committed.groupId(), entry -> {
                if (journal.isOpen() && !repeats(entry, committed)) {
                    journal.add(new Change(committed.groupId(), committed.topic(), committed.partition()));
                }
                offsetCount +=
                        entry.put(committed.topic(), committed.topicId(), committed.partition(), committed.offset());
            });
        } else if (record instanceof OffsetRemoved removed) {
            resumePoints.onOffsetChanged(
                    removed.groupId(), removed.topic(), removed.topicId(), removed.partition(), "");
            if (journal.isOpen()) {
                journal.add(new Change(removed.groupId(), removed.topic(), removed.partition()));
            }
            if (offsets.containsKey(removed.groupId())) {
                changeOffsets(
                        removed.groupId(),
                        entry -> offsetCount -= entry.remove(removed.topic(), removed.partition()) ? 1 : 0);
            }
        } else if (record instanceof OffsetPending added) {
            pending.apply(added, memberId);
        } else if (record instanceof OffsetSettled settled) {
            pending.apply(settled);
        } else if (record instanceof GroupStarted started) {
            starts.apply(started);
        } else if (record instanceof TopicStarted started) {
            addedPartitions.apply(started);
        } else if (record instanceof ClassicGroupChanged generation) {
            classicFor(generation.groupId()).apply(generation);
            onChanged(generation.groupId());
        } else if (record instanceof ClassicGroupRemoved removed) {
            if (groups.get(removed.groupId()) instanceof ClassicGroup) {
                groups.remove(removed.groupId());
                onChanged(removed.groupId());
            }
        } else if (record instanceof ConsumerGroupRecord<?> entry) {
            apply(entry);
            onChanged(entry.groupId());
        }
    }

    /** Returns whether a commit is known to change nothing but the time, as the automatic commits of idle consumers do. */
    private static boolean repeats(GroupOffsets offsets, OffsetCommitted commit) {
        CommittedOffset before = offsets.getOnHeap(commit.topic(), commit.topicId(), commit.partition());
        return before != null
                && before.offset() == commit.offset().offset()
                && before.metadata().equals(commit.offset().metadata());
    }

    public ChangeJournal<Change> journal() {
        return journal;
    }

    /** Applies a record from a checkpoint. Its offsets were indexed, and remain so even if they exceed the limit. */
    public void restore(GroupRecord record) {
        if (record instanceof OffsetCommitted committed) {
            changeOffsets(
                    committed.groupId(),
                    entry -> offsetCount += entry.index(
                            committed.topic(), committed.topicId(), committed.partition(), committed.offset()));
        } else {
            apply(record);
        }
    }

    /** Adds stored offsets from a checkpoint. */
    public void restore(OffsetCheckpoint.Topic topic) {
        StoredOffsets restored = new StoredOffsets(topic.groupId(), topic.name(), topic.topicId(), store);
        topic.pages().forEach(restored::restore);
        changeOffsets(topic.groupId(), entry -> entry.add(restored));
        offsetCount += restored.size();
    }

    /** Adds an overflow from a checkpoint, after the group's other offsets. */
    public void restore(OffsetCheckpoint.Overflow saved) {
        OverflowOffsets overflow = store.addOverflow(saved.groupId(), saved.id(), saved.size());
        overflow.setBounds(saved.bounds());
        changeOffsets(saved.groupId(), entry -> entry.startOverflow(overflow));
    }

    /** Discards an overflow, and moves all its remaining offsets to the group's index. No offset changes. */
    public void endOverflow(OverflowOffsets overflow, List<OffsetCommitted> remaining) {
        changeOffsets(overflow.groupId(), entry -> {
            remaining.forEach(moved -> overflow.remove(moved.topic(), moved.partition()));
            entry.endOverflow();
            remaining.forEach(moved ->
                    offsetCount += entry.put(moved.topic(), moved.topicId(), moved.partition(), moved.offset()));
        });
    }

    /** Applies a change to a group's offsets, and reports their new size. Only groups with offsets keep an entry. */
    private void changeOffsets(String groupId, Consumer<GroupOffsets> change) {
        GroupOffsets entry = offsets.computeIfAbsent(groupId, id -> new GroupOffsets(id, store));
        long before = entry.bytes();
        change.accept(entry);
        memory.add(groupId, entry.bytes() - before);
        if (entry.isEmpty()) {
            offsets.remove(groupId);
        }
    }

    /** Returns the scans that append overflows to the log again, for a snapshot. */
    public OverflowScans overflowCopies() {
        return overflowCopies;
    }

    /** Returns the scans in which {@code OffsetExpiry} removes obsolete offsets from overflows. */
    public OverflowScans sweeps() {
        return sweeps;
    }

    public MemoryAccount memory() {
        return memory;
    }

    public OffsetStore store() {
        return store;
    }

    public ResumePoints resumePoints() {
        return resumePoints;
    }

    public GroupStarts starts() {
        return starts;
    }

    public AddedPartitions addedPartitions() {
        return addedPartitions;
    }

    public OffsetRemovals removals() {
        return removals;
    }

    public PageScans copies() {
        return copies;
    }

    /** Notes that a group may have changed its size, with or without a record. */
    public void onChanged(String groupId) {
        if (!groupId.equals(changed.peekLast())) {
            changed.add(groupId);
        }
    }

    /**
     * Reports the sizes of the changed groups to the memory account. Runs once per decision, so that a group that is
     * removed and recreated, for example by a protocol change, remains charged to its user.
     *
     * @param removed receives the ids of groups that no longer exist
     */
    public void updateAccount(Consumer<String> removed) {
        for (String groupId = changed.poll(); groupId != null; groupId = changed.poll()) {
            Group group = groups.get(groupId);
            long before = groupBytes.getOrDefault(groupId, 0L);
            long now = group == null ? 0 : group.bytes();
            memory.add(groupId, now - before);
            memory.setOversized(groupId, group != null && group.isOversized());
            if (group == null) {
                groupBytes.remove(groupId);
                resumePoints.onGroupRemoved(groupId);
                removed.accept(groupId);
            } else if (now != before) {
                groupBytes.put(groupId, now);
            }
        }
    }

    public Optional<Group> group(String groupId) {
        return Optional.ofNullable(groups.get(groupId));
    }

    public Collection<Group> groups() {
        return Collections.unmodifiableCollection(groups.values());
    }

    /** Returns the ids of all groups, including those with only offsets, in ascending order. */
    public SortedSet<String> groupIds() {
        SortedSet<String> ids = new TreeSet<>(groups.keySet());
        ids.addAll(offsets.keySet());
        return ids;
    }

    /**
     * Returns a page of group ids.
     *
     * @param prefix the required prefix
     * @param after the exclusive lower bound
     */
    public List<String> groupIds(String prefix, String after, int max) {
        boolean inside = after.compareTo(prefix) >= 0;
        String from = inside ? after : prefix;
        Iterator<String> ofGroups = groups.tailMap(from, !inside).keySet().iterator();
        Iterator<String> ofOffsets = offsets.tailMap(from, !inside).keySet().iterator();
        List<String> ids = new ArrayList<>();
        String group = next(ofGroups);
        String offset = next(ofOffsets);
        while (ids.size() < max && !(group.isEmpty() && offset.isEmpty())) {
            int order = group.isEmpty() ? 1 : offset.isEmpty() ? -1 : group.compareTo(offset);
            String id = order <= 0 ? group : offset;
            if (!id.startsWith(prefix)) {
                break;
            }
            ids.add(id);
            group = order <= 0 ? next(ofGroups) : group;
            offset = order >= 0 ? next(ofOffsets) : offset;
        }
        return ids;
    }

    private static String next(Iterator<String> ids) {
        return ids.hasNext() ? ids.next() : "";
    }

    /** Returns the committed offsets of a group, or null if it has none. */
    public GroupOffsets offsets(String groupId) {
        return offsets.get(groupId);
    }

    /** Returns a group's committed offsets for a topic, or null if it has none. */
    public TopicOffsets offsets(String groupId, String topic, Uuid topicId) {
        GroupOffsets ofGroup = offsets.get(groupId);
        return ofGroup == null ? null : ofGroup.of(topic, topicId);
    }

    /** Returns the offsets committed in open transactions. */
    public PendingOffsets pending() {
        return pending;
    }

    /** Returns the offsets by group id, as a shallow copy. */
    public Map<String, GroupOffsets> offsetsByGroup() {
        return new LinkedHashMap<>(offsets);
    }

    @Override
    public SortedSet<String> keys() {
        SortedSet<String> ids = groupIds();
        ids.addAll(pending.groupIds());
        ids.addAll(addedPartitions.groupIds());
        ids.addAll(starts.groupIds());
        return ids;
    }

    @Override
    public long size() {
        return groups.size()
                + offsetCount
                + store.overflowOffsets()
                + pending.size()
                + addedPartitions.size()
                + starts.size();
    }

    @Override
    public void snapshot(String groupId, Consumer<GroupRecord> records) {
        Group group = groups.get(groupId);
        if (group != null) {
            group.snapshot(records);
        }
        GroupOffsets entry = offsets.get(groupId);
        if (entry != null) {
            entry.forEachOnHeap((topic, topicId, partition, offset) ->
                    records.accept(new OffsetCommitted(groupId, topic, topicId, partition, offset)));
        }
        pending.snapshot(groupId, records);
        addedPartitions.snapshot(groupId, records);
        starts.snapshot(groupId, records);
    }

    @Override
    public void snapshotStored(String groupId) {
        GroupOffsets entry = offsets.get(groupId);
        if (entry != null) {
            entry.stored().forEach(topic -> topic.pages().forEach(page -> copies.add(topic, page)));
            if (entry.overflow() != null) {
                overflowCopies.add(entry.overflow());
            }
        }
    }

    @Override
    public boolean isSnapshottingStored() {
        return !copies.isFinished() || !overflowCopies.isFinished();
    }

    /** Returns the classic group with the given id, creating it in memory only if it does not exist. */
    public ClassicGroup classicFor(String groupId) {
        if (groups.get(groupId) instanceof ClassicGroup known) {
            return known;
        }
        ClassicGroup created = new ClassicGroup(groupId, config);
        groups.put(groupId, created);
        return created;
    }

    /** Discards an empty classic group that was never written to the log. */
    void discard(ClassicGroup group) {
        groups.remove(group.groupId(), group);
        onChanged(group.groupId());
    }

    /** Emits the minimal sequence of records that rebuilds this state, except for the stored offsets. */
    public void snapshot(Consumer<GroupRecord> records) {
        keys().forEach(groupId -> snapshot(groupId, records));
    }

    private void apply(ConsumerGroupRecord<?> record) {
        String groupId = record.groupId();
        boolean known = groups.get(groupId) instanceof ConsumerGroup present && present.type() == record.groupType();
        if (!known && record.isTombstone()) {
            return;
        }
        if (!known) {
            groups.put(groupId, protocols.newGroup(record.groupType(), groupId));
        }
        ConsumerGroup group = (ConsumerGroup) groups.get(groupId);
        group.apply(record);
        if (group.isDeleted()) {
            groups.remove(groupId);
        }
    }
}
