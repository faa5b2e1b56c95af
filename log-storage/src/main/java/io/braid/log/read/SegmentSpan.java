package io.braid.log.read;

import io.braid.log.disk.IoFunction;
import io.braid.log.segment.CompactedSet;
import io.braid.log.segment.Segment;
import java.io.IOException;

/**
 * The range of {@link LogOffsets} that one segment covers, or the gap between two segments. In both cases, compacted
 * segments may hold further batches of the range. Immutable; any thread.
 *
 * @param extent null for the range between two segments
 * @param hasLoss whether the range may have lost batches, which only a read reports
 */
public record SegmentSpan(
        EntryView.Extent extent,
        long fromLsn,
        long endLsn,
        CompactedSet compacted,
        LogOffsets offsets,
        boolean hasLoss) {
    /** Receives the partitions of a segment. */
    public interface PartitionVisitor {
        /**
         * Visits one partition.
         *
         * @param firstOffset the partition's first offset in the segment
         * @param endOffset exclusive
         */
        void visit(long topicIdMsb, long topicIdLsb, int partition, long firstOffset, long endOffset)
                throws IOException;
    }

    public long fromOffset() {
        return offsets.of(fromLsn);
    }

    /** Returns the exclusive end offset. */
    public long endOffset() {
        return offsets.of(endLsn);
    }

    /** Estimates the bytes of the segment between two offsets, assuming records of equal size. */
    public long estimateBytes(long from, long end) {
        return extent == null
                ? 0
                : (long) ((double) extent.endPosition() * (end - from) / (endOffset() - fromOffset()));
    }

    /** Returns whether {@link #forEachPartition} is available, which requires that the segment is sealed. */
    public boolean isIndexed() {
        return !hasLoss && (extent == null || extent.segment().isSealed());
    }

    /** Returns whether the range may hold a selected record at or after a timestamp. Reads only indexes; may block. */
    public boolean reaches(long timestampMs, LogOrderReader.Topics topics) throws IOException {
        return mayMatch(segment -> LogOrderReader.reaches(segment, timestampMs, topics));
    }

    /** Returns whether the range may hold a batch of some partitions. Reads only indexes; may block. */
    public boolean mayHold(LogOrderReader.Topics selected) throws IOException {
        return mayMatch(selected::mayBeIn);
    }

    private boolean mayMatch(IoFunction<Segment, Boolean> test) throws IOException {
        for (CompactedSet.Member member : compacted.members()) {
            if (overlaps(member.segment()) && test.apply(member.segment())) {
                return true;
            }
        }
        return extent == null || hasLoss || test.apply(extent.segment());
    }

    private boolean overlaps(Segment segment) {
        return segment.firstLsn() < endLsn && segment.endLsn() > fromLsn;
    }

    /** Visits every partition in the segment's index without reading batches. May block. */
    public void forEachPartition(PartitionVisitor visitor) throws IOException {
        if (extent != null) {
            visit(extent.segment(), visitor);
        }
    }

    /** Visits the partitions of the compacted segments that overlap this range. May block. */
    public void forEachCompactedPartition(PartitionVisitor visitor) throws IOException {
        for (CompactedSet.Member member : compacted.members()) {
            if (overlaps(member.segment())) {
                visit(member.segment(), visitor);
            }
        }
    }

    private static void visit(Segment segment, PartitionVisitor visitor) throws IOException {
        segment.index().forEach(entry -> {
            visitor.visit(
                    entry.topicIdMsb(),
                    entry.topicIdLsb(),
                    entry.partition(),
                    entry.firstOffset(),
                    entry.lastOffset() + 1);
            return true;
        });
    }
}
