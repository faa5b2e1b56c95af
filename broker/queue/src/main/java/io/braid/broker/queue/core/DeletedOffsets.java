package io.braid.broker.queue.core;

import java.util.Map;
import java.util.NavigableMap;

/**
 * Offsets that a queue's log no longer has. Deletion is permanent, so an instance never becomes wrong. Immutable.
 *
 * @param gaps the last offset of each further run of deleted records, by its first offset
 */
public record DeletedOffsets(long logStartOffset, NavigableMap<Long, Long> gaps) {
    /** Returns the lowest offset from {@code offset} on that may exist. */
    long skip(long offset) {
        long next = Math.max(offset, logStartOffset);
        Map.Entry<Long, Long> gap = gaps.isEmpty() ? null : gaps.floorEntry(next);
        return gap == null ? next : Math.max(next, gap.getValue() + 1);
    }

    boolean covers(RecordRange range) {
        return skip(range.first) > range.last;
    }
}
