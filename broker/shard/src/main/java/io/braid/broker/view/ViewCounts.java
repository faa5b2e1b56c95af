package io.braid.broker.view;

import io.braid.broker.shard.read.SharedLogSnapshot;
import io.braid.broker.shard.read.ViewMark;
import io.braid.broker.shard.replica.LogStarts;
import io.braid.log.read.OrderedBatch;
import io.braid.log.read.SegmentSpan;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.util.NavigableMap;
import java.util.Optional;

/** Counts a view's records in a shard, and moves offsets by a number of records. Used by one thread for one request; blocks. */
final class ViewCounts implements AutoCloseable {
    /** Once a count has read this many bytes, further whole segments are counted from their indexes instead. */
    private static final long EXACT_BYTES = 16 << 20;

    /** Records are counted, and the counts cached, in ranges of this many bytes of the log. */
    private static final int PIECE_BYTES = 4 << 20;

    private static final int MAX_CACHED_COUNTS = 4096;

    private final SharedLogSnapshot sharedLog;
    private final ViewMark mark;
    private final ViewTopics topics;
    private final ViewTransactions transactions;
    private final ViewScan scan;
    private final LogStarts.Reader starts;

    /** The number of records that the current operation has counted or passed. */
    private long records;

    ViewCounts(
            SharedLogSnapshot sharedLog,
            ViewMark mark,
            ViewTopics topics,
            ViewTransactions transactions,
            long budgetBytes) {
        this.sharedLog = sharedLog;
        this.mark = mark;
        this.topics = topics;
        this.transactions = transactions;
        this.scan = new ViewScan(sharedLog, mark, topics, budgetBytes);
        this.starts = sharedLog.starts().reader();
    }

    /** Counts the records in a range. If the budget runs out, the rest of the range is extrapolated. */
    long count(long from, long to, long nowNs) throws IOException {
        NavigableMap<Long, ViewMark.Count> cached = mark.counts(nowNs);
        long readBytes = 0;
        long at = from;
        while (true) {
            at = mark.gapEnd(at);
            Optional<SegmentSpan> next = sharedLog.entries().spanFrom(at);
            if (next.isEmpty() || Math.max(at, next.get().fromOffset()) >= to) {
                return records;
            }
            SegmentSpan span = next.get();
            at = Math.max(at, span.fromOffset());
            long end = Math.min(to, span.endOffset());
            ViewMark.Count count = cached.get(at);
            if (count == null || count.endOffset() > to) {
                if (!scan.hasBudget()) {
                    return Math.max(1, (long) ((double) records * (to - from) / Math.max(1, at - from)));
                }
                boolean wholeSegment = span.isIndexed() && at == span.fromOffset() && end == span.endOffset();
                boolean worthCaching = true;
                if (wholeSegment
                        && readBytes + span.estimateBytes(at, end) > EXACT_BYTES
                        && !scan.hasCompactedRecords(span)) {
                    count = new ViewMark.Count(end, countInIndex(span));
                } else if (scan.mayHaveRecords(span, at, end)) {
                    long limit = Math.min(
                            end, Optional.ofNullable(cached.higherKey(at)).orElse(end));
                    count = countPiece(at, limit, PIECE_BYTES);
                    readBytes += span.estimateBytes(at, count.endOffset());
                    worthCaching = count.endOffset() < limit;
                } else {
                    count = new ViewMark.Count(end, 0);
                }
                if (worthCaching && cached.size() < MAX_CACHED_COUNTS) {
                    cached.put(at, count);
                }
            }
            records += count.records();
            at = count.endOffset();
        }
    }

    /** Counts offsets instead of records, as the lag of an ordinary topic does, so transaction markers are included. */
    private long countInIndex(SegmentSpan span) throws IOException {
        long[] sum = {0};
        scan.forEachPartition(
                span,
                (msb, lsb, partition, first, end) ->
                        sum[0] += Math.max(0, end - Math.max(first, starts.of(msb, lsb, partition))));
        return sum[0];
    }

    private ViewMark.Count countPiece(long from, long to, int maxBytes) throws IOException {
        long[] sum = {0};
        long end = scan.read(from, to, maxBytes, (batch, first, last) -> {
            sum[0] += visibleRecords(batch, first, last);
            return true;
        });
        return new ViewMark.Count(end, sum[0]);
    }

    /** Moves back by up to {@code wanted} records, but not below {@code floor}. */
    ViewedLog.Shifted back(long offset, long floor, long wanted) throws IOException {
        long[] found = {-1};
        long reached = scan.backwards(offset, floor, (from, to) -> {
            records += countPiece(from, to, Integer.MAX_VALUE).records();
            if (records >= wanted) {
                found[0] = Math.max(from, offsetOfRecord(from, to, records - wanted + 1));
            }
            return records < wanted;
        });
        return new ViewedLog.Shifted(found[0] < 0 ? reached : found[0], Math.min(records, wanted));
    }

    /** Moves forward by up to {@code wanted} records, but not beyond {@code limit}. */
    ViewedLog.Shifted forward(long offset, long limit, long wanted) throws IOException {
        long[] found = {-1};
        long reached = scan.forwards(offset, limit, (from, to) -> {
            scan.read(from, to, (batch, first, last) -> {
                records += visibleRecords(batch, first, last);
                if (records >= wanted) {
                    found[0] = last - (records - wanted);
                }
                return records < wanted;
            });
            return records < wanted;
        });
        return new ViewedLog.Shifted(found[0] < 0 ? reached : found[0], Math.min(records, wanted));
    }

    /** Returns the offset of the n-th record in a window, counting from 1; -1 if there are fewer. */
    private long offsetOfRecord(long from, long to, long n) throws IOException {
        long[] left = {n};
        long[] found = {-1};
        scan.read(from, to, (batch, first, last) -> {
            left[0] -= visibleRecords(batch, first, last);
            if (left[0] <= 0) {
                found[0] = last - 1 + left[0];
            }
            return left[0] > 0;
        });
        return found[0];
    }

    /** Returns how many records of a batch in an offset range a consumer receives. They are the last of the range. */
    private long visibleRecords(OrderedBatch batch, long from, long to) throws IOException {
        long logStart = starts.of(batch.topicIdMsb(), batch.topicIdLsb(), batch.partition());
        long firstKept = batch.offset() + logStart - BatchHeader.baseOffset(batch.bytes(), batch.at());
        long count = to - Math.max(from, firstKept);
        return count > 0 && transactions.of(batch, topics) == ViewTransactions.Outcome.COMMITTED ? count : 0;
    }

    @Override
    public void close() {
        starts.close();
    }
}
