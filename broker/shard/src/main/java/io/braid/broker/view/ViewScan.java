package io.braid.broker.view;

import io.braid.broker.shard.read.SharedLogSnapshot;
import io.braid.broker.shard.read.ViewMark;
import io.braid.broker.shard.replica.LogStarts;
import io.braid.log.read.ExpectedBatches;
import io.braid.log.read.LogOrderReader;
import io.braid.log.read.OrderedBatch;
import io.braid.log.read.SegmentSpan;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.RecordInput;
import java.io.IOException;
import java.util.BitSet;
import java.util.Optional;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * Iterates over a view's batches in a shard's log, forward or backward, within a budget of bytes to read. It works in
 * <em>windows</em>, which are offset ranges within one segment. It skips known gaps and segments whose index has none
 * of the view's topics, and records the gaps that it finds. Used by one thread for one request; blocks.
 */
final class ViewScan {
    /** Bytes of the log that one request may read per partition. The last window can exceed the budget by up to one segment. */
    static final long BUDGET_BYTES = 256 << 20;

    /** The cost of resolving the topic of one index entry, expressed in bytes of the log. */
    private static final int INDEX_ENTRY_BYTES = 128;

    /** Reading a smaller range is cheaper than checking the segment's index first. */
    private static final int WORTH_INDEX_BYTES = 1 << 20;

    private static final int FIRST_WINDOW_OFFSETS = 64;
    private static final int WINDOW_GROWTH = 4;

    /** Receives data batches; control batches are not part of a view. */
    interface BatchVisitor {
        /** Visits consecutive records of a batch, given by the view's offsets; returns false to stop. */
        boolean visit(OrderedBatch batch, long from, long to) throws IOException;
    }

    /** Receives ranges of offsets that may hold batches, and passes each one to {@link #read}. */
    interface WindowVisitor {
        /** Returns false to stop. */
        boolean visit(long from, long to) throws IOException;
    }

    private final SharedLogSnapshot sharedLog;
    private final ViewMark mark;
    private final LogOrderReader.Topics topics;
    private final LogOrderReader log = new LogOrderReader();
    private long budgetBytes;
    private boolean sawBatch;

    /** The first offset of the segment whose index was last found to have the view's topics. */
    private long checkedSpan = -1;

    ViewScan(SharedLogSnapshot sharedLog, ViewMark mark, LogOrderReader.Topics topics, long budgetBytes) {
        this.sharedLog = sharedLog;
        this.mark = mark;
        this.topics = topics;
        this.budgetBytes = budgetBytes;
    }

    boolean hasBudget() {
        return budgetBytes > 0;
    }

    /**
     * Visits growing windows from an offset down to a floor.
     *
     * @return the lowest offset covered; above the floor if the visitor or the budget stopped the walk
     */
    long backwards(long offset, long floor, WindowVisitor visitor) throws IOException {
        long at = offset;
        long emptyTo = offset;
        long window = FIRST_WINDOW_OFFSETS;
        while (at > floor && hasBudget()) {
            at = mark.gapStart(at);
            Optional<SegmentSpan> span = sharedLog.entries().spanBefore(at);
            if (span.isEmpty() || Math.min(at, span.get().endOffset()) <= floor) {
                return floor;
            }
            long to = Math.min(at, span.get().endOffset());
            at = Math.max(floor, span.get().fromOffset());
            sawBatch = false;
            if (mayHaveRecords(span.get(), at, to)) {
                at = Math.max(at, to - window);
                window = WINDOW_GROWTH * Math.max(FIRST_WINDOW_OFFSETS, to - at);
                budgetBytes -= span.get().estimateBytes(at, to);
                if (!visitor.visit(at, to)) {
                    return at;
                }
            }
            if (sawBatch) {
                emptyTo = at;
            }
            mark.addGap(at, emptyTo);
        }
        return at;
    }

    /**
     * Visits one window per segment from an offset up to a limit.
     *
     * @return the highest offset covered; below the limit if the visitor or the budget stopped the walk
     */
    long forwards(long offset, long limit, WindowVisitor visitor) throws IOException {
        long at = offset;
        while (at < limit && hasBudget()) {
            at = mark.gapEnd(at);
            Optional<SegmentSpan> span = sharedLog.entries().spanFrom(at);
            if (span.isEmpty() || Math.max(at, span.get().fromOffset()) >= limit) {
                return limit;
            }
            long from = Math.max(at, span.get().fromOffset());
            at = Math.min(limit, span.get().endOffset());
            if (mayHaveRecords(span.get(), from, at)) {
                budgetBytes -= span.get().estimateBytes(from, at);
                if (!visitor.visit(from, at)) {
                    break;
                }
            }
        }
        return at;
    }

    /** Returns whether a range of a segment must be read. */
    boolean mayHaveRecords(SegmentSpan span, long from, long to) throws IOException {
        if (!span.isIndexed() || span.fromOffset() == checkedSpan || span.estimateBytes(from, to) < WORTH_INDEX_BYTES) {
            return true;
        }
        boolean[] found = {false};
        forEachPartition(span, (msb, lsb, partition, first, end) -> found[0] = true);
        boolean hasRecords = found[0] || hasCompactedRecords(span);
        checkedSpan = hasRecords ? span.fromOffset() : -1;
        return hasRecords;
    }

    /** Returns whether compacted segments may hold the view's records in a span, so that its index is incomplete. */
    boolean hasCompactedRecords(SegmentSpan span) throws IOException {
        boolean[] found = {false};
        span.forEachCompactedPartition(ofView((msb, lsb, partition, first, end) -> found[0] = true));
        return found[0];
    }

    /** Visits the view's partitions in a segment's index. */
    void forEachPartition(SegmentSpan span, SegmentSpan.PartitionVisitor visitor) throws IOException {
        span.forEachPartition(ofView(visitor));
    }

    private SegmentSpan.PartitionVisitor ofView(SegmentSpan.PartitionVisitor visitor) {
        return (msb, lsb, partition, first, end) -> {
            budgetBytes -= INDEX_ENTRY_BYTES;
            long from = topics.contains(msb, lsb) ? Math.max(first, topics.firstOffset(msb, lsb, partition)) : end;
            if (from < end) {
                visitor.visit(msb, lsb, partition, from, end);
            }
        };
    }

    /** Visits all batches in a window, unless the visitor stops. */
    void read(long from, long to, BatchVisitor visitor) throws IOException {
        read(from, to, Integer.MAX_VALUE, visitor);
    }

    /** Visits the batches in about {@code maxBytes} of a window, and returns the offset to continue from. */
    long read(long from, long to, int maxBytes, BatchVisitor visitor) throws IOException {
        return read(from, to, maxBytes, topics, visitor);
    }

    /**
     * Returns the end of the last batch in a window that is not below its log start offset, or -1. It downloads nothing,
     * and so takes an archived transaction marker, or a batch that a move has copied, for a record.
     */
    long lastEnd(long from, long to, LogStarts.Reader starts) throws IOException {
        long[] end = {-1};
        LogOrderReader.Topics local = new LogOrderReader.Topics() {
            @Override
            public boolean contains(long idMsb, long idLsb) {
                return topics.contains(idMsb, idLsb);
            }

            @Override
            public long firstOffset(long idMsb, long idLsb, int partition) {
                return topics.firstOffset(idMsb, idLsb, partition);
            }

            @Override
            public void expect(ExpectedBatches next) {
                topics.expect(next);
            }

            @Override
            public boolean downloads(long offset, long endOffset) {
                sawBatch = true;
                end[0] = Math.max(end[0], Math.min(to, endOffset));
                return false;
            }
        };
        read(from, to, Integer.MAX_VALUE, local, (batch, first, last) -> {
            long logStart = starts.of(batch.topicIdMsb(), batch.topicIdLsb(), batch.partition());
            if (BatchHeader.lastOffset(batch.bytes(), batch.at()) >= logStart) {
                end[0] = Math.max(end[0], last);
            }
            return true;
        });
        return end[0];
    }

    private long read(long from, long to, int maxBytes, LogOrderReader.Topics selected, BatchVisitor visitor)
            throws IOException {
        return sharedLog.read(log, from, to, maxBytes, selected, batch -> {
            if (BatchHeader.isControl(batch.bytes(), batch.at())) {
                return true;
            }
            sawBatch = true;
            long end = batch.endOffset();
            return BatchHeader.count(batch.bytes(), batch.at()) == end - batch.offset()
                    ? visitor.visit(batch, Math.max(from, batch.offset()), Math.min(to, end))
                    : visitEachRecord(batch, from, to, visitor);
        });
    }

    /** Visits the records of a batch in which compaction has left holes. */
    private static boolean visitEachRecord(OrderedBatch batch, long from, long to, BatchVisitor visitor)
            throws IOException {
        // Collect the offsets first: the visitor may decompress the batch, and a thread may hold only one stream.
        BitSet deltas = new BitSet();
        try (RecordInput record = RecordInput.ofStored(batch.bytes(), batch.at(), BufferSupplier.NO_CACHING)) {
            while (record.next()) {
                deltas.set(record.offsetDelta());
            }
        }
        for (int delta = deltas.nextSetBit(0); delta >= 0; delta = deltas.nextSetBit(delta + 1)) {
            long offset = batch.offset() + delta;
            if (offset >= from && offset < to && !visitor.visit(batch, offset, offset + 1)) {
                return false;
            }
        }
        return true;
    }
}
