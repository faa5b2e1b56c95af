package io.braid.broker.queue.core;

import io.braid.broker.queue.store.Changes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** All {@link RecordRange}s of a queue, in no order: a sorted map would be the largest cost of an ordered queue. Owned by the shard thread. */
final class OffsetRanges {
    /** Includes the entries in this list and in the collection for the range's state. */
    private static final int RANGE_BYTES = 110;

    private final List<RecordRange> all = new ArrayList<>();
    private final Changes changes;

    OffsetRanges(Changes changes) {
        this.changes = changes;
    }

    void restore(RecordRange range) {
        range.index = all.size();
        all.add(range);
    }

    void add(RecordRange range) {
        restore(range);
        changes.put(range);
    }

    void remove(RecordRange range) {
        RecordRange moved = all.remove(all.size() - 1);
        if (moved != range) {
            moved.index = range.index;
            all.set(moved.index, moved);
        }
        changes.remove(range);
    }

    /** Splits a range, and returns the part from {@code offset} on. */
    RecordRange split(RecordRange range, long offset) {
        RecordRange rest = range.cutAt(offset);
        changes.put(range);
        add(rest);
        return rest;
    }

    Collection<RecordRange> all() {
        return all;
    }

    int size() {
        return all.size();
    }

    long heapBytes() {
        return (long) RANGE_BYTES * size();
    }
}
