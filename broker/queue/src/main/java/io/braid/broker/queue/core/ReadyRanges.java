package io.braid.broker.queue.core;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Predicate;

/** A tenant's ready ranges, lowest offset first. Ranges from the cursor arrive in order and bypass the heap. Owned by the shard thread. */
final class ReadyRanges {
    private final ArrayDeque<RecordRange> ascending = new ArrayDeque<>(1);
    private PriorityQueue<RecordRange> others = new PriorityQueue<>(1, RecordRange.BY_OFFSET);

    void add(RecordRange range) {
        if (ascending.isEmpty() || ascending.getLast().first < range.first) {
            ascending.add(range);
        } else {
            if (others.isEmpty()) { // sifting in an old array pays the collector's write barrier at every level
                others = new PriorityQueue<>(RecordRange.BY_OFFSET);
            }
            others.add(range);
        }
    }

    RecordRange element() {
        return lowest().element();
    }

    RecordRange remove() {
        return lowest().remove();
    }

    /** Returns the number of removed records. */
    long removeIf(Predicate<RecordRange> filter) {
        List<RecordRange> kept = new ArrayList<>();
        long records = 0;
        while (!isEmpty()) {
            RecordRange range = remove();
            if (filter.test(range)) {
                records += range.count();
            } else {
                kept.add(range);
            }
        }
        ascending.addAll(kept);
        return records;
    }

    /** The highest range is always in {@link #ascending}, so that queue empties last. */
    private Queue<RecordRange> lowest() {
        return others.isEmpty() || ascending.getFirst().first < others.element().first ? ascending : others;
    }

    int size() {
        return ascending.size() + others.size();
    }

    boolean isEmpty() {
        return ascending.isEmpty();
    }
}
