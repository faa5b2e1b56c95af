package io.braid.broker.group;

import io.braid.broker.group.record.CommittedOffset;
import io.braid.broker.group.store.OverflowKey;
import io.braid.broker.group.store.OverflowValue;
import org.apache.kafka.common.Uuid;

/**
 * A group's offsets in the topics that exceed {@code OffsetStorage.Limits.heapTopics}. The heap holds nothing per topic,
 * so only a read from the {@link OffsetStore} shows whether an offset exists. Commits and tombstones read nothing, and
 * each flush counts the offsets that it adds and removes. Owned by the core's thread.
 *
 * <p>Sweeps remove offsets, about 2,500 per step. A sweep starts when the group is deleted, or after one topic
 * deletion per eight offsets. If an offset may have expired or fewer topics were deleted, it waits 50 ms per offset
 * since the previous sweep, and at most an eighth of {@code offsets.retention.minutes}. An overflow whose offsets fit
 * the index again returns there.
 *
 * <ul>
 *   <li>Tombstones can follow an expiry or a topic deletion that much later, and a group outlives its last offset
 *       until the next flush.
 *   <li>A commit cannot distinguish new offsets from existing ones, so the disk limit treats each as the growth of an
 *       existing one.
 *   <li>Pages in name order look up the cluster's topics one by one, or scan the overflow if most lookups miss.
 * </ul>
 */
public final class OverflowOffsets extends OffsetBounds {
    /** The estimated heap usage of this object and its map entries. */
    static final int BYTES = 240;

    /** Topic deletions start a sweep once they may have affected one in this many offsets. */
    private static final int OFFSETS_PER_DELETION = 8;

    private final String groupId;
    private final long id;
    private final OffsetStore store;

    // The offsets in the runs, in the running flush, and in the changes since. One offset may count in all three.
    private long flushed;
    private long flushing;
    private long changed;
    private long tombstones;

    // The state since the start of the last sweep. Topics may have been deleted before the core was loaded.
    private long deletedTopics = 1;
    private boolean occupied = true;
    private long sweptMs;

    /** @param id positive, unique within the store, and never reused */
    OverflowOffsets(String groupId, long id, long flushed, OffsetStore store) {
        this.groupId = groupId;
        this.id = id;
        this.flushed = flushed;
        this.store = store;
    }

    public String groupId() {
        return groupId;
    }

    long id() {
        return id;
    }

    /** Returns an upper bound on the number of offsets, which is exact if all changes have been flushed. */
    public long size() {
        return flushed + flushing + changed;
    }

    OverflowKey key(String topic, int partition) {
        return OverflowKey.of(id, topic, partition);
    }

    void put(String topic, Uuid topicId, int partition, CommittedOffset offset) {
        keep(offset);
        store.put(this, key(topic, partition), OverflowValue.encode(topic, topicId, offset, store.buffer()));
    }

    void remove(String topic, int partition) {
        store.put(this, key(topic, partition), OverflowValue.ABSENT);
    }

    // ---- counting

    /** @param previous the key's earlier change since the last flush started, or null */
    void onChanged(byte[] previous, byte[] value) {
        if (previous != null) {
            count(previous, -1);
        }
        count(value, 1);
    }

    private void count(byte[] value, int change) {
        if (OverflowValue.exists(value)) {
            changed += change;
        } else {
            tombstones += change;
        }
    }

    void onFrozen() {
        flushing = changed;
        changed = 0;
        tombstones = 0;
    }

    void onFlushed(long growth) {
        flushed += growth;
        flushing = 0;
    }

    /** Returns whether the next flush may find that no offset remains. */
    boolean mayBeEmpty() {
        return changed == 0 && flushing == 0 && flushed > 0 && tombstones >= flushed;
    }

    /** Returns the state for a checkpoint. Its size omits the changes that the checkpoint will flush. */
    public OffsetCheckpoint.Overflow capture() {
        OffsetBounds bounds = new OffsetBounds();
        bounds.setBounds(this);
        return new OffsetCheckpoint.Overflow(groupId, id, flushed, bounds);
    }

    // ---- sweeping

    /** Counts deleted topics, and returns whether there are enough of them to pay for a sweep. */
    public boolean onTopicsDeleted(int count) {
        deletedTopics += count;
        return deletedTopics * OFFSETS_PER_DELETION >= size();
    }

    public boolean mayHaveDeletedTopics() {
        return deletedTopics > 0;
    }

    /** Starts a sweep, which must {@link #keep} or remove every offset. */
    public void onSweepStart(long nowMs) {
        resetLowerBounds();
        deletedTopics = 0;
        occupied = false;
        sweptMs = nowMs;
    }

    public void keep(CommittedOffset offset) {
        cover(offset);
        occupied = true;
    }

    /** Returns whether any offset was kept or committed since the last sweep started. */
    public boolean isOccupied() {
        return occupied;
    }

    public long sweptMs() {
        return sweptMs;
    }
}
