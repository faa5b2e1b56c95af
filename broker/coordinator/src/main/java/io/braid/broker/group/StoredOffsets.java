package io.braid.broker.group;

import io.braid.broker.coordinator.CoordinatorFootprint;
import io.braid.broker.group.record.CommittedOffset;
import io.braid.broker.group.record.OffsetRemoved;
import io.braid.protocol.scan.RangeSet;
import java.util.Collection;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/**
 * A group's offsets for a topic in which it has many. The values are in the {@link OffsetStore}, and the heap holds
 * only the {@link OffsetPage}s. Owned by the core's thread.
 */
public final class StoredOffsets extends IndexedOffsets {
    private static final int OBJECT_BYTES = 320;

    private final String groupId;
    private final String name;
    private final OffsetStore store;

    /** The pages that have offsets, by their first partition. */
    private final NavigableMap<Integer, OffsetPage> pages = new TreeMap<>();

    /** The result of the last lookup, because a commit looks up its page several times. An empty page is obsolete. */
    private OffsetPage recent;

    private int size;

    StoredOffsets(String groupId, String name, Uuid topicId, OffsetStore store) {
        super(topicId);
        this.groupId = groupId;
        this.name = name;
        this.store = store;
    }

    public String groupId() {
        return groupId;
    }

    public String name() {
        return name;
    }

    @Override
    int size() {
        return size;
    }

    @Override
    public boolean has(int partition) {
        OffsetPage page = page(partition);
        return page != null && page.present().get(OffsetPage.slotOf(partition));
    }

    @Override
    int[] partitions() {
        return pages.values().stream()
                .flatMapToInt(page -> page.present().stream().map(page::partition))
                .toArray();
    }

    @Override
    public RangeSet occupied(RangeSet among) {
        RangeSet.Builder occupied = new RangeSet.Builder();
        int[] bounds = among.bounds();
        for (int i = 0; i < bounds.length; i += 2) {
            for (OffsetPage page : pages(bounds[i], bounds[i + 1])) {
                int from = Math.max(0, bounds[i] - page.partition(0));
                int to = Math.min(OffsetPage.SLOTS, bounds[i + 1] - page.partition(0));
                if (page.next(from) < to) {
                    occupied.add(page.partition(from), page.partition(to));
                }
            }
        }
        return occupied.build();
    }

    /** Returns the page of a partition, or null if it has no offsets. */
    public OffsetPage page(int partition) {
        int first = partition - OffsetPage.slotOf(partition);
        if (recent == null || recent.partition(0) != first || recent.present().isEmpty()) {
            recent = pages.get(first);
        }
        return recent;
    }

    /** Returns the pages in partition order. The collection is not a copy. */
    public Collection<OffsetPage> pages() {
        return pages.values();
    }

    /** Returns the pages that overlap the partitions from {@code from} to {@code end}, exclusive. */
    Collection<OffsetPage> pages(int from, int end) {
        return pages.subMap(from - OffsetPage.slotOf(from), end).values();
    }

    /** Returns the key of a partition's value in the store. The partition must have an offset. */
    long key(int partition) {
        return page(partition).key(OffsetPage.slotOf(partition));
    }

    /** Adds a page from a checkpoint. */
    void restore(OffsetPage page) {
        pages.put(page.partition(0), page);
        size += page.present().cardinality();
        store.add(page);
    }

    void put(int partition, CommittedOffset offset) {
        int slot = OffsetPage.slotOf(partition);
        OffsetPage page = page(partition);
        if (page == null) {
            page = store.newPage(partition - slot);
            pages.put(partition - slot, page);
        }
        size += store.put(page, slot, offset) ? 1 : 0;
    }

    /** Removes the offset of a partition that has one. */
    void remove(int partition) {
        OffsetPage page = page(partition);
        store.remove(page, OffsetPage.slotOf(partition));
        size--;
        if (page.present().isEmpty()) {
            pages.remove(page.partition(0));
        }
    }

    void clear() {
        pages.values().forEach(store::drop);
        pages.clear();
        size = 0;
    }

    public OffsetRemoved tombstone(int partition) {
        return new OffsetRemoved(groupId, name, topicId(), partition);
    }

    /** Returns the approximate size of an offset's record in the log, excluding its metadata. */
    int recordBytes() {
        return CommitAdmission.RECORD_BYTES + groupId.length() + name.length();
    }

    /** Returns the estimated heap usage, excluding unflushed values. */
    long bytes() {
        return OBJECT_BYTES + CoordinatorFootprint.of(name) + (long) OffsetPage.BYTES * pages.size();
    }
}
