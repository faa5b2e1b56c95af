package io.braid.log.merge;

import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.index.CorruptIndexException;
import io.braid.log.segment.BatchFilter;
import io.braid.log.segment.CompactedCursor;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentList;
import io.braid.log.table.TableReader;
import io.braid.log.table.TableSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The usage of all sealed segments of a log, kept between scans. A segment is read again only if data has died since its
 * last update. Segments in which data is dying are then always updated, and the others take turns within a fixed budget.
 * Used by one background thread at a time; blocks.
 */
final class SegmentUsages {
    /** The number of directory entries that one scan reads in segments where nothing was dying. */
    private static final int ENTRIES_PER_SCAN = 16_384;
    /** Even the smallest segment counts as this many entries. */
    private static final int MIN_ENTRIES = 64;
    /** Samples can miss dead batches, so they are verified this many times within the maximum age of dead data. */
    private static final int COUNTS_PER_MAX_AGE = 8;

    private final long maxDeadAgeMs;
    private final DeadClocks clocks;
    private volatile boolean aged;
    private Map<Segment, SegmentUsage> bySegment = new HashMap<>();

    SegmentUsages(Path directory, long maxDeadAgeMs) {
        this.clocks = new DeadClocks(directory, maxDeadAgeMs);
        this.maxDeadAgeMs = maxDeadAgeMs;
    }

    /** Returns a segment's usage, or null if the segment was deleted or its index is corrupt. */
    SegmentUsage of(Segment segment) {
        return bySegment.get(segment);
    }

    /** Returns whether dead bytes had reached an eighth of their maximum age at the last update. Any thread. */
    boolean hasAgedDeadBytes() {
        return aged;
    }

    /**
     * Updates the usages, and returns whether all of them are current.
     *
     * @param deaths the value of {@link io.braid.log.retention.ReclaimSignal#deaths} at the time of the snapshot
     * @param urgent whether to count exactly and without a budget, because the disk is full
     */
    boolean update(SegmentList segments, TableSnapshot tables, long deaths, boolean urgent, long nowMs)
            throws IOException {
        long countBeforeMs = nowMs - maxDeadAgeMs / COUNTS_PER_MAX_AGE;
        Map<Segment, SegmentUsage> current = new HashMap<>();
        List<Segment> outdated = new ArrayList<>();
        List<Segment> local = new ArrayList<>(segments.all());
        segments.compacted().own().forEach(member -> local.add(member.segment()));
        for (Segment segment : local) {
            if (segment.isSealed() && !segment.isDropped()) {
                SegmentUsage usage = bySegment.containsKey(segment) ? bySegment.get(segment) : clocks.restore(segment);
                current.put(segment, usage);
                if (usage.deaths() != deaths || (urgent && !usage.isExact()) || usage.mayHideDeadData(countBeforeMs)) {
                    outdated.add(segment);
                }
            }
        }
        bySegment = current;
        outdated.sort(Comparator.comparingLong(segment -> current.get(segment).deaths()));
        boolean complete = true;
        long budget = ENTRIES_PER_SCAN;
        CompactedCursor compacted = segments.compacted().cursor();
        try (TableReader partitions = tables.reader()) {
            for (Segment segment : outdated) {
                SegmentUsage usage = current.get(segment);
                boolean free = urgent || usage.isDying();
                if (!free && budget <= 0) {
                    complete = false;
                    continue;
                }
                try {
                    boolean exactly = urgent || usage.mayHideDeadData(countBeforeMs);
                    int read = usage.update(segment, partitions, compacted, deaths, exactly, nowMs);
                    budget -= free ? 0 : Math.max(read, MIN_ENTRIES);
                } catch (SegmentDeletedException | CorruptIndexException e) {
                    current.remove(segment);
                }
            }
        } catch (SegmentDeletedException e) {
            return false; // the snapshot is outdated
        }
        clocks.save(current, nowMs);
        aged = current.values().stream()
                .anyMatch(usage -> usage.deadSinceMs() >= 0 && usage.deadSinceMs() <= countBeforeMs);
        markOverdueCompacted(nowMs);
        return complete;
    }

    /** Hands the compacted segments with old dead bytes to the cleaner, which otherwise rewrites only mostly dead runs. */
    private void markOverdueCompacted(long nowMs) {
        bySegment.forEach((segment, usage) -> {
            if (segment.isCompacted()
                    && !segment.awaitsErasure()
                    && usage.deadSinceMs() >= 0
                    && nowMs - usage.deadSinceMs() >= maxDeadAgeMs) {
                segment.erase(BatchFilter.NONE);
            }
        });
    }
}
