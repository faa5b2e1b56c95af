package io.braid.log.read;

import io.braid.log.index.IndexSnapshot;
import io.braid.log.segment.SegmentList;
import io.braid.log.segment.SegmentSet;
import io.braid.log.table.AbortedRanges;
import io.braid.log.table.PartitionState;

/** The segments and indexes of a log at one moment, from which any thread can create views of partitions. Immutable. */
public final class PartitionViews {
    private final SegmentSet set;
    private final SegmentList segments;
    private final IndexSnapshot index;

    /** Must be called on the shard thread, with a current index. */
    public PartitionViews(SegmentSet set, IndexSnapshot index) {
        this.set = set;
        this.segments = set.list();
        this.index = index;
    }

    /** Returns a view of a partition, given its state at the same moment. */
    public PartitionView of(PartitionState state) {
        AbortedRanges aborted = state.aborted();
        return new PartitionView(
                set,
                segments,
                index.of(state),
                state.logStartOffset(),
                state.nextOffset(),
                state.copy().endOffset(),
                state.sizeBytes(),
                aborted.isEmpty() ? Long.MAX_VALUE : aborted.lastOffset(0),
                state.stream());
    }
}
