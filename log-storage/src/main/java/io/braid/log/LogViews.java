package io.braid.log;

import io.braid.log.index.ActiveIndexView;
import io.braid.log.index.IndexSnapshot;
import io.braid.log.merge.CompactionView;
import io.braid.log.read.EntryView;
import io.braid.log.read.LostSegments;
import io.braid.log.read.PartitionProducers;
import io.braid.log.read.PartitionView;
import io.braid.log.read.PartitionViews;
import io.braid.log.read.RecentBatches;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentList;
import io.braid.log.segment.SegmentSet;
import io.braid.log.table.AbortedRanges;
import io.braid.log.table.PartitionKey;
import io.braid.log.table.PartitionTable;
import io.braid.log.table.TableSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Creates immutable views of a log for other threads. The index and entry views are created on demand and cached; every
 * change to the log must call {@link #invalidate}. Owned by the shard thread.
 */
final class LogViews {
    private final ActiveSegmentManager tail;
    private final EntryApplier applier;
    private final RecentBatches recent = new RecentBatches();

    private IndexSnapshot index;
    private PartitionViews partitions;
    private EntryView entries;
    private TableSnapshot tables;

    LogViews(ActiveSegmentManager tail, EntryApplier applier) {
        this.tail = tail;
        this.applier = applier;
    }

    /** Invalidates the cached views after a change to the log. */
    void invalidate() {
        index = null;
        partitions = null;
        entries = null;
        tables = null;
    }

    /** Drops the cached snapshot of the tables. It would keep the rows that the tables have evicted or copied since. */
    void releaseTables() {
        tables = null;
    }

    /** Returns a view of all current entries. */
    EntryView entries() {
        if (entries == null) {
            entries = new EntryView(
                    tail.segments(),
                    tail.active(),
                    applier.nextLsn(),
                    tail.logTag(),
                    applier.tables().countedFrom(),
                    recent,
                    lostSegments());
        }
        return entries;
    }

    private Optional<LostSegments> lostSegments() {
        SegmentList segments = tail.segments().list();
        return segments.losses().isEmpty() || applier.tables().hasFailed()
                ? Optional.empty()
                : Optional.of(new LostSegments(segments, index(), tables()));
    }

    /** Returns a snapshot of the batch locations of all partitions. */
    IndexSnapshot index() {
        if (index == null) {
            List<ActiveIndexView> views = new ArrayList<>();
            for (Segment segment : tail.segments().all()) {
                Segment.InMemory rolled = segment.inMemory();
                if (rolled != null) {
                    views.add(rolled.rows());
                }
            }
            if (tail.active() != null) {
                views.add(tail.active().rows().view());
            }
            index = new IndexSnapshot(views, tail.segments().list());
        }
        return index;
    }

    PartitionView partition(int row) {
        SegmentSet segments = tail.segments();
        PartitionTable partitions = applier.tables().partitions;
        AbortedRanges aborted = applier.tables().transactions.aborted(row);
        return new PartitionView(
                segments,
                segments.list(),
                index().of(partitions, row)
                        .compactedBelow(applier.tables().transactions.forgottenBelow(row)),
                partitions.logStartOffset(row),
                partitions.nextOffset(row),
                partitions.copiedEnd(row),
                partitions.sizeBytes(row),
                aborted.isEmpty() ? Long.MAX_VALUE : aborted.lastOffset(0),
                partitions.stream(row));
    }

    /** Returns a snapshot of the tables. Later appends must copy the chunks of rows that they change. */
    TableSnapshot tables() {
        if (tables == null || !applier.tables().expiresAsIn(tables)) {
            tables = applier.tables().snapshot();
        }
        return tables;
    }

    PartitionViews partitions() {
        if (partitions == null) {
            partitions = new PartitionViews(tail.segments(), index());
        }
        return partitions;
    }

    PartitionProducers producers(PartitionKey key) {
        int row = applier.tables().partitions.cached(key.idMsb(), key.idLsb(), key.partition());
        return new PartitionProducers(
                tables(),
                partitions(),
                key,
                row < 0 ? Map.of() : applier.tables().transactions.openIn(row));
    }

    /** Returns a view of the log and its tables for compaction. */
    CompactionView compaction() {
        SegmentSet segments = tail.segments();
        Segment active = tail.active();
        return new CompactionView(
                segments.list(),
                index(),
                tables(),
                applier.nextLsn(),
                tail.firstUnsealed(),
                active == null ? -1 : active.ordinal(),
                active == null ? 0 : active.firstAppendMs(),
                tail.logTag());
    }
}
