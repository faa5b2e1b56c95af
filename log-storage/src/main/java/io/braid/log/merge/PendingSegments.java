package io.braid.log.merge;

import io.braid.log.compact.CompactionPolicy;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentList;
import io.braid.log.segment.SegmentSlice;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/**
 * Tracks which sealed segments a compaction scan must examine: each new segment once, and again when a lag of its
 * partitions expires. A scan visits only the partitions in those segments, so idle partitions cost nothing. After a
 * restart or a change of settings, every segment counts as new. Used by one thread at a time.
 */
final class PendingSegments {
    private static final long NOW = Long.MIN_VALUE;

    /** The wall-clock time at which to examine a segment, by any ordinal that it covers. */
    private final TreeMap<Integer, Long> dueMs = new TreeMap<>();

    private int knownBelow;
    private int lastArchived;
    private long policyVersion;

    void reset() {
        dueMs.clear();
        knownBelow = 0;
        lastArchived = 0;
    }

    /** Adds the segments that were sealed since the last call. */
    void update(CompactionView view, CompactionPolicy policy) {
        if (policy.version() != policyVersion || !policy.compactsAny()) {
            reset();
        }
        for (Segment segment : policy.compactsAny() ? view.segments().all() : List.<Segment>of()) {
            if (segment.lastOrdinal() >= knownBelow && segment.ordinal() < view.endOrdinal()) {
                add(segment);
            }
        }
        // An archived segment may replace segments that were still due.
        for (Segment segment : policy.compactsAny() ? view.segments().archived().segments() : List.<Segment>of()) {
            if (segment.lastOrdinal() > lastArchived) {
                add(segment);
                lastArchived = segment.lastOrdinal();
            }
        }
        knownBelow = view.endOrdinal();
        policyVersion = policy.version();
    }

    /** Makes a segment due immediately. */
    void add(Segment segment) {
        dueMs.put(segment.ordinal(), NOW);
    }

    /**
     * Schedules a partition's segments for the time at which the lag of one of its dirty batches expires. The later
     * slices are scheduled too, because retention may delete the segment of that batch first.
     */
    void addAfterLag(List<SegmentSlice> dirty, PartitionSource.TimedBatch batch, long lagMs) {
        boolean first = true;
        for (SegmentSlice slice : dirty) {
            if (slice.endOffset() > batch.baseOffset()) {
                long newestMs =
                        Math.max(batch.newestMs(), first ? 0 : slice.entry().maxTimestamp());
                if (lagMs < Long.MAX_VALUE - newestMs) {
                    dueMs.merge(slice.segment().ordinal(), newestMs + lagMs, Math::min);
                }
                first = false;
            }
        }
    }

    /** Returns the segments that are due, oldest first. They stay due until {@link #remove}. */
    Set<Segment> due(SegmentList segments, long nowMs) {
        dueMs.keySet().removeIf(ordinal -> segments.get(ordinal) == null);
        Set<Segment> due = new LinkedHashSet<>();
        dueMs.forEach((ordinal, atMs) -> {
            if (atMs <= nowMs) {
                due.add(segments.get(ordinal));
            }
        });
        return due;
    }

    void remove(Segment segment) {
        dueMs.subMap(segment.ordinal(), true, segment.lastOrdinal(), true).clear();
    }
}
