package io.braid.broker.queue.core;

import io.braid.broker.queue.store.Changes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** All {@link RecordRange}s of a queue, by offset. Owned by the shard thread. */
final class Ranges {
    /** Includes the entries in this map and in the collection for the range's state. */
    private static final int RANGE_BYTES = 170;

    private final TreeMap<Long, RecordRange> byOffset = new TreeMap<>();
    private final Changes changes;

    Ranges(Changes changes) {
        this.changes = changes;
    }

    void restore(RecordRange range) {
        if (byOffset.put(range.first, range) != null) {
            throw new IllegalStateException("offset " + range.first + " entered a queue twice");
        }
    }

    void add(RecordRange range) {
        restore(range);
        changes.put(range);
    }

    void remove(RecordRange range) {
        byOffset.remove(range.first);
        changes.remove(range);
    }

    /** Splits a range, and returns the part from {@code offset} on. */
    RecordRange split(RecordRange range, long offset) {
        RecordRange rest = range.cutAt(offset);
        changes.put(range);
        add(rest);
        return rest;
    }

    /** Returns a copy of the list of ranges that overlap the offsets, both inclusive. */
    List<RecordRange> overlapping(long first, long last) {
        Map.Entry<Long, RecordRange> floor = byOffset.floorEntry(first);
        long from = floor != null && floor.getValue().last >= first ? floor.getKey() : first;
        List<RecordRange> found = new ArrayList<>();
        byOffset.subMap(from, true, last, true).values().forEach(found::add);
        return found;
    }

    Collection<RecordRange> all() {
        return byOffset.values();
    }

    int size() {
        return byOffset.size();
    }

    long heapBytes() {
        return (long) RANGE_BYTES * size();
    }
}
