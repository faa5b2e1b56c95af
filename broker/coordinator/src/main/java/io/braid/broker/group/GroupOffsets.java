package io.braid.broker.group;

import io.braid.broker.coordinator.CoordinatorFootprint;
import io.braid.broker.group.record.CommittedOffset;
import io.braid.image.TopicImage;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/**
 * The committed offsets of one group, by topic name and partition. Offsets are tied to the topic id, so a topic that is
 * recreated under the same name starts without any. A topic's offsets move from the heap to the store when
 * there are many.
 *
 * <p>Only a limited number of topics are indexed on the heap, and all others go to the {@link OverflowOffsets}. No name is
 * in both, so the index accepts no new name while the overflow exists. Methods that list or count topics omit the
 * overflow. Owned by the core's thread.
 */
public final class GroupOffsets {
    // Estimated heap bytes of: this object with its map entries in GroupState, a topic, a topic's map, and an offset.
    private static final int GROUP_BYTES = 400;
    private static final int TOPIC_BYTES = 56;
    private static final int MAP_BYTES = 120;
    private static final int OFFSET_BYTES = 72;

    private final NavigableMap<String, IndexedOffsets> byTopic = new TreeMap<>();
    private final String groupId;
    private final OffsetStore store;
    private Set<StoredOffsets> stored = Set.of();
    // Null if all topics are indexed.
    private OverflowOffsets overflow;
    private long size;
    private long bytes;

    /** Creates offsets that all stay on the heap. */
    GroupOffsets(String groupId) {
        this(groupId, null);
    }

    GroupOffsets(String groupId, OffsetStore store) {
        this.groupId = groupId;
        this.store = store;
        bytes = GROUP_BYTES + 2 * CoordinatorFootprint.of(groupId);
    }

    @FunctionalInterface
    public interface Visitor {
        void visit(String topic, Uuid topicId, int partition, CommittedOffset offset);
    }

    boolean isEmpty() {
        return byTopic.isEmpty() && overflow == null;
    }

    boolean isOnHeap() {
        return stored.isEmpty() && overflow == null;
    }

    /** Returns the offsets of the topics that are not indexed, or null. */
    public OverflowOffsets overflow() {
        return overflow;
    }

    void startOverflow(OverflowOffsets started) {
        overflow = started;
        bytes += OverflowOffsets.BYTES;
    }

    /** Discards the overflow, whose offsets must all have been removed. */
    void endOverflow() {
        store.dropOverflow(overflow);
        overflow = null;
        bytes -= OverflowOffsets.BYTES;
    }

    /** Returns whether the index has room for more topics. */
    public boolean canIndex(long topics) {
        return store == null
                || byTopic.size() + topics <= store.storage().limits().heapTopics();
    }

    /** Returns whether {@link #put} would write the topic's offsets to the overflow. */
    boolean goesToOverflow(String topic) {
        return (overflow != null || !canIndex(1)) && !byTopic.containsKey(topic);
    }

    /** Returns whether there may be offsets for this topic id, as opposed to an earlier topic with the same name. */
    public boolean has(String topic, Uuid topicId) {
        return of(topic, topicId) != null;
    }

    public boolean has(String topic, Uuid topicId, int partition) {
        TopicOffsets topicOffsets = of(topic, topicId);
        return topicOffsets != null && topicOffsets.has(partition);
    }

    /** Returns the offsets of a topic, or null if there are none for this topic id. */
    TopicOffsets of(String topic, Uuid topicId) {
        return overflow != null && !byTopic.containsKey(topic)
                ? new OverflowTopic(overflow, topic, topicId)
                : indexed(topic, topicId);
    }

    /** Like {@link #of(String, Uuid)}, but ignores the overflow. */
    public IndexedOffsets indexed(String topic, Uuid topicId) {
        IndexedOffsets topicOffsets = byTopic.get(topic);
        return topicOffsets != null && topicOffsets.isOf(topicId) ? topicOffsets : null;
    }

    /** Returns the offsets of any topic with this name, or null. */
    public IndexedOffsets of(String topic) {
        return byTopic.get(topic);
    }

    /** Returns the topics whose offsets are in the store. The set is not a copy. */
    public Set<StoredOffsets> stored() {
        return stored;
    }

    /** Returns the offset, or null if there is none or its topic is in the store. */
    CommittedOffset getOnHeap(String topic, Uuid topicId, int partition) {
        return indexed(topic, topicId) instanceof HeapOffsets heap ? heap.get(partition) : null;
    }

    /**
     * Stores an offset and drops those of an earlier topic with the same name. Returns the change in the number of
     * indexed offsets.
     */
    int put(String topic, Uuid topicId, int partition, CommittedOffset offset) {
        if (goesToOverflow(topic)) {
            if (overflow == null) {
                startOverflow(store.newOverflow(groupId));
            }
            overflow.put(topic, topicId, partition, offset);
            return 0;
        }
        return index(topic, topicId, partition, offset);
    }

    /** Like {@link #put}, for a topic that is not in the overflow, regardless of the number of topics. */
    int index(String topic, Uuid topicId, int partition, CommittedOffset offset) {
        long before = size;
        IndexedOffsets topicOffsets = indexed(topic, topicId);
        if (topicOffsets == null) {
            drop(topic);
            topicOffsets = new HeapOffsets(topicId);
            byTopic.put(topic, topicOffsets);
        }
        if (topicOffsets instanceof HeapOffsets heap && isFull(heap, partition)) {
            topicOffsets = moveToStore(topic, heap);
        }

        if (topicOffsets instanceof StoredOffsets inStore) {
            change(inStore, () -> inStore.put(partition, offset));
        } else {
            CommittedOffset previous = ((HeapOffsets) topicOffsets).put(partition, offset);
            size += previous == null ? 1 : 0;
            bytes += CoordinatorFootprint.of(offset.metadata())
                    + (previous == null
                            ? entryBytes(topic, topicOffsets.size() - 1)
                            : -CoordinatorFootprint.of(previous.metadata()));
        }
        return (int) (size - before);
    }

    /** Returns whether {@link #put} would write the partition's offset to the store. */
    boolean goesToStore(String topic, Uuid topicId, int partition) {
        IndexedOffsets topicOffsets = indexed(topic, topicId);
        return topicOffsets instanceof HeapOffsets heap ? isFull(heap, partition) : topicOffsets != null;
    }

    private boolean isFull(HeapOffsets heap, int partition) {
        return store != null && heap.size() >= store.storage().limits().heapOffsets() && !heap.has(partition);
    }

    private StoredOffsets moveToStore(String topic, HeapOffsets heap) {
        StoredOffsets moved = new StoredOffsets(groupId, topic, heap.topicId(), store);
        for (int partition : heap.partitions()) {
            moved.put(partition, heap.get(partition));
        }
        drop(topic);
        add(moved);
        return moved;
    }

    /** Adds a stored topic whose name has no offsets yet. */
    void add(StoredOffsets topic) {
        byTopic.put(topic.name(), topic);
        stored = stored.isEmpty() ? new LinkedHashSet<>() : stored;
        stored.add(topic);
        size += topic.size();
        bytes += topic.bytes();
    }

    /** Applies a change to a stored topic, and updates the group's totals. */
    private void change(StoredOffsets topic, Runnable change) {
        size -= topic.size();
        bytes -= topic.bytes();
        change.run();
        size += topic.size();
        if (topic.size() > 0) {
            bytes += topic.bytes();
        } else {
            stored.remove(topic);
            byTopic.remove(topic.name());
        }
    }

    private void drop(String topic) {
        if (byTopic.get(topic) instanceof StoredOffsets inStore) {
            change(inStore, inStore::clear);
        } else {
            forEachOnHeap(topic, (name, id, partition, offset) -> remove(name, partition));
        }
    }

    /** Removes an offset and returns whether it was indexed. */
    boolean remove(String topic, int partition) {
        IndexedOffsets topicOffsets = byTopic.get(topic);
        if (topicOffsets == null && overflow != null) {
            overflow.remove(topic, partition);
            if (overflow.size() == 0) {
                endOverflow();
            }
        }
        if (topicOffsets == null || !topicOffsets.has(partition)) {
            return false;
        }
        if (topicOffsets instanceof StoredOffsets inStore) {
            change(inStore, () -> inStore.remove(partition));
            return true;
        }

        CommittedOffset removed = ((HeapOffsets) topicOffsets).remove(partition);
        size--;
        bytes -= entryBytes(topic, topicOffsets.size()) + CoordinatorFootprint.of(removed.metadata());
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
     * Returns how much {@link #put} would raise {@link #bytes}. The result is an upper bound, unless the topic moves to
     * the store and its offsets span several pages.
     *
     * @param offsets null if the group has none
     * @param metadata null if the offset has none
     */
    static long growth(GroupOffsets offsets, String groupId, TopicImage topic, int partition, String metadata) {
        long metadataBytes = metadata == null ? 0 : CoordinatorFootprint.of(metadata);
        if (offsets == null) {
            GroupOffsets empty = new GroupOffsets(groupId);
            return empty.bytes + empty.entryBytes(topic.name(), 0) + metadataBytes;
        }
        if (offsets.goesToOverflow(topic.name())) {
            return offsets.overflow == null ? OverflowOffsets.BYTES : 0;
        }
        IndexedOffsets topicOffsets = offsets.byTopic.get(topic.name());
        if (topicOffsets == null || !topicOffsets.isOf(topic.id())) {
            return offsets.entryBytes(topic.name(), 0) + metadataBytes;
        }
        if (topicOffsets instanceof StoredOffsets inStore) {
            return inStore.page(partition) == null ? OffsetPage.BYTES : 0;
        }
        CommittedOffset previous = ((HeapOffsets) topicOffsets).get(partition);
        return metadataBytes
                + (previous == null
                        ? offsets.entryBytes(topic.name(), topicOffsets.size())
                        : -CoordinatorFootprint.of(previous.metadata()));
    }

    /** Returns the heap bytes of a new offset, excluding metadata, if its topic already has {@code others} offsets. */
    private long entryBytes(String topic, int others) {
        long container = others == 0 ? TOPIC_BYTES + CoordinatorFootprint.of(topic) : others == 1 ? MAP_BYTES : 0;
        return container + OFFSET_BYTES + CoordinatorFootprint.ofRepeatedNames(groupId.length() + topic.length());
    }

    public int topicCount() {
        return byTopic.size();
    }

    /** Returns the names of the topics with offsets, in ascending order. */
    public List<String> topics() {
        return List.copyOf(byTopic.keySet());
    }

    /** Returns the topic names from {@code name} on. The set is not a copy and is valid until the next change. */
    public Set<String> topicsFrom(String name) {
        return byTopic.tailMap(name, true).keySet();
    }

    /** Visits the topics that are not in the store, and the partitions of each, in ascending order. */
    public void forEachOnHeap(Visitor visitor) {
        for (String topic : List.copyOf(byTopic.keySet())) {
            forEachOnHeap(topic, visitor);
        }
    }

    /** Visits a topic's partitions in ascending order, unless it is in the store. The visitor may remove the offset. */
    void forEachOnHeap(String topic, Visitor visitor) {
        if (byTopic.get(topic) instanceof HeapOffsets heap) {
            Uuid topicId = heap.topicId();
            for (int partition : heap.partitions()) {
                visitor.visit(topic, topicId, partition, heap.get(partition));
            }
        }
    }

    /** Returns the number of offsets, or an upper bound if there is an overflow. */
    public long size() {
        return size + (overflow == null ? 0 : overflow.size());
    }
}
