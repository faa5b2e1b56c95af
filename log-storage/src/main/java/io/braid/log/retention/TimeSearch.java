package io.braid.log.retention;

import io.braid.log.index.ActiveIndexView;
import io.braid.log.index.BatchLocation;
import io.braid.log.index.DirectoryEntry;
import io.braid.log.index.DirectorySearch;
import io.braid.log.index.IndexSnapshot;
import io.braid.log.index.Ordinals;
import io.braid.log.index.PartitionIndex;
import io.braid.log.index.SegmentIndex;
import io.braid.log.index.TimeRange;
import io.braid.log.rows.BinarySearch;
import io.braid.log.rows.RowCursor;
import io.braid.log.table.PartitionKey;
import io.braid.log.table.PartitionState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Performs {@link PartitionIndex#firstNotOlder} for many partitions in key order. Following a
 * partition's links costs several reads per segment. But all partitions search for about the same time, so this class
 * starts at the first segment that reaches that time, and keeps its position in each directory from one partition to the
 * next. It falls back to the links if the batch is not found soon. Used by one thread at a time; blocks.
 */
final class TimeSearch {
    private static final int MAX_SEGMENTS_PROBED = 32;
    private static final int MAX_BATCHES_PROBED = 256;
    /** The maximum number of segments with cursors, each of which buffers three pages. */
    private static final int MAX_OPEN = 256;

    private final IndexSnapshot index;
    private final int firstUnsealed;
    private final List<Sealed> segments = new ArrayList<>();
    private final List<Sealed> open = new ArrayList<>();
    private long oldestMs = Long.MAX_VALUE;

    private static final class Sealed {
        private final SegmentIndex index;
        private final boolean mayBeTimeless;
        private final long newestMs;
        /** The highest {@link #newestMs} of this and all earlier segments. */
        private final long reachedMs;

        private DirectorySearch directory;
        private RowCursor batches;

        Sealed(SegmentIndex index, TimeRange times, long reachedBeforeMs) {
            this.index = index;
            this.mayBeTimeless = times.oldestMs() < 0;
            this.newestMs = SealedEvents.ages(times, index.info().sealedMs()).newestMs();
            this.reachedMs = Math.max(newestMs, reachedBeforeMs);
        }
    }

    TimeSearch(IndexSnapshot index, int firstUnsealed) {
        this.index = index;
        this.firstUnsealed = firstUnsealed;
    }

    /** Adds a sealed segment. All of them must be added, in log order, before the first search. */
    void add(SegmentIndex segment, TimeRange times) {
        long reachedMs = segments.isEmpty() ? Long.MIN_VALUE : segments.get(segments.size() - 1).reachedMs;
        segments.add(new Sealed(segment, times, reachedMs));
        oldestMs = Math.min(oldestMs, times.oldestMs());
    }

    /** Returns true if the batch at an offset is known, without a search, to be no older than the cutoff. */
    boolean isNotOlder(PartitionIndex batches, long cutoffMs, long offset) throws IOException {
        return cutoffMs <= oldestMs && offset < batches.oldestOffsetInMemory() && batches.compactedEnd() == 0;
    }

    /** Returns the result of {@code batches.firstNotOlder}. */
    Optional<BatchLocation> firstNotOlder(
            PartitionState state, PartitionIndex batches, long cutoffMs, long fromOffset, long endOffset)
            throws IOException {
        if (batches.compactedEnd() > 0) {
            return batches.firstNotOlder(cutoffMs, fromOffset, endOffset);
        }
        PartitionKey key = PartitionKey.of(state);
        int first = BinarySearch.first(segments, segment -> segment.reachedMs >= cutoffMs);
        for (int i = first; i < segments.size(); i++) {
            Sealed segment = segments.get(i);
            if (Ordinals.precedes(state.newestSegment(), segment.index.info().firstSegment())) {
                return Optional.empty();
            }
            DirectoryEntry entry = segment.newestMs < cutoffMs ? null : find(segment, key);
            if (i - first == MAX_SEGMENTS_PROBED || (entry != null && entry.batches() > MAX_BATCHES_PROBED)) {
                return batches.firstNotOlder(cutoffMs, fromOffset, endOffset);
            }
            BatchLocation batch = entry == null ? null : search(segment, entry, cutoffMs, fromOffset);
            if (batch != null) {
                return batch.baseOffset() < endOffset ? Optional.of(batch) : Optional.empty();
            }
        }
        return searchUnsealed(state, batches, cutoffMs, fromOffset, endOffset);
    }

    private DirectoryEntry find(Sealed segment, PartitionKey key) throws IOException {
        if (segment.directory == null) {
            if (open.size() == MAX_OPEN) {
                for (Sealed other : open) {
                    other.directory = null;
                    other.batches = null;
                }
                open.clear();
            }
            segment.directory = DirectorySearch.of(segment.index);
            segment.batches = new RowCursor();
            open.add(segment);
        }
        return segment.directory.find(key).orElse(null);
    }

    private static BatchLocation search(Sealed segment, DirectoryEntry entry, long cutoffMs, long fromOffset)
            throws IOException {
        if (entry.lastOffset() < fromOffset || (entry.maxTimestamp() < cutoffMs && !segment.mayBeTimeless)) {
            return null;
        }
        long sealedMs = segment.index.info().sealedMs();
        for (int i = 0; i < entry.batches(); i++) {
            BatchLocation batch = segment.index.batch(segment.batches, entry.firstRow() + i);
            if (batch.lastOffset() >= fromOffset
                    && ExpiryWindow.newestMs(batch.maxTimestamp(), batch.sizeBytes(), sealedMs) >= cutoffMs) {
                return batch;
            }
        }
        return null;
    }

    private Optional<BatchLocation> searchUnsealed(
            PartitionState state, PartitionIndex batches, long cutoffMs, long fromOffset, long endOffset)
            throws IOException {
        BatchLocation oldest = null;
        int probed = 0;
        int head = state.newestActiveRow();
        for (int segment = state.newestSegment(); segment >= firstUnsealed; ) {
            ActiveIndexView view = index.inMemory(segment).orElseThrow();
            int last = head;
            for (int row = head; row >= 0; row = view.previous(row)) {
                if (++probed > MAX_BATCHES_PROBED) {
                    return batches.firstNotOlder(cutoffMs, fromOffset, endOffset);
                }
                long newestMs = ExpiryWindow.newestMs(view.maxTimestamp(row), view.sizeBytes(row), Long.MAX_VALUE);
                oldest = newestMs >= cutoffMs && view.lastOffset(row) >= fromOffset ? view.batch(row) : oldest;
                last = row;
            }
            segment = view.previousSegment(last);
            head = view.previousSegmentRow(last);
        }
        return oldest != null && oldest.baseOffset() < endOffset ? Optional.of(oldest) : Optional.empty();
    }
}
