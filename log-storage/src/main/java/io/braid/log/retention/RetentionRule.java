package io.braid.log.retention;

import io.braid.log.index.BatchCursor;
import io.braid.log.index.BatchLocation;
import io.braid.log.index.PartitionIndex;
import io.braid.log.table.PartitionState;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.util.Optional;

/**
 * Computes the log start offset that retention allows for one partition.
 *
 * <p>Kafka deletes whole segments, so an expired batch survives as long as any batch in its segment must be retained. A
 * Kafka segment holds at most {@code segment.bytes}, and none of its timestamps exceeds that of its first batch by more than
 * {@code segment.ms}. Partitions have no segments here, so the rule finds the first batch that must be retained and also
 * retains every earlier batch that could share a Kafka segment with it. If no batch must be retained, the whole partition
 * expires, as in Kafka.
 *
 * <p>The result depends on the batches and the settings, not on earlier decisions, so a restart or failover does not change it.
 * Used by one thread; lookups may block on the disk.
 */
record RetentionRule(PartitionState state, PartitionIndex batches, TimeSearch search, Retention retention) {
    /** A partition may exceed {@code retention.bytes} by up to 1/n so that its log starts at a segment boundary. */
    private static final int ALIGNMENT_SHARE = 4;

    /** Returns the log start offset that both limits allow at a time, regardless of open transactions. */
    long logStartOffset(long nowMs) throws IOException {
        long start = state.logStartOffset();
        // The size is exact until the log start offset has moved.
        if (retention.endsBySize() && (start > 0 || state.sizeBytes() > retention.bytes())) {
            start = bySize(start);
        }
        if (retention.endsByTime() && start < state.nextOffset()) {
            start = byTime(start, nowMs - retention.ms());
        }
        return start > state.logStartOffset() && start < state.nextOffset() ? afterLastExpired(start) : start;
    }

    /**
     * Keeps the gap that compaction has left before the first retained batch. A consumer whose position is in that gap has
     * missed nothing, but would be out of range, and {@code auto.offset.reset=latest} would skip the retained records.
     * The empty batches that compaction keeps for their producers belong to the gap.
     */
    private long afterLastExpired(long start) throws IOException {
        BatchLocation last = batches.floor(start - 1).orElse(null);
        while (last != null && last.sizeBytes() == BatchHeader.SIZE) {
            last = last.baseOffset() > state.logStartOffset()
                    ? batches.floor(last.baseOffset() - 1).orElse(null)
                    : null;
        }
        long end = last == null ? 0 : last.lastOffset() + 1;
        return Math.max(state.logStartOffset(), Math.min(start, end));
    }

    /** Applies {@code retention.ms}: timestamps below {@code cutoffMs} have expired. */
    private long byTime(long startOffset, long cutoffMs) throws IOException {
        Optional<BatchLocation> retained =
                search.firstNotOlder(state, batches, cutoffMs, startOffset, state.nextOffset());
        if (retained.isEmpty()) {
            return state.nextOffset();
        }
        // A batch without a timestamp is only known to be younger than the cutoff.
        return earliestSegmentStart(
                startOffset, retained.get(), Math.max(retained.get().maxTimestamp(), cutoffMs));
    }

    /** Applies {@code retention.bytes} and returns the log start offset. */
    private long bySize(long startOffset) throws IOException {
        long excess = batches.bytesBetween(startOffset, state.nextOffset()) - retention.bytes();
        if (excess <= 0) {
            return startOffset;
        }
        Optional<BatchLocation> retained = batchAtByte(startOffset, excess);
        if (retained.isEmpty()) {
            return state.nextOffset();
        }
        long start =
                earliestSegmentStart(startOffset, retained.get(), retained.get().maxTimestamp());
        if (start == startOffset) {
            return start;
        }
        // A shard segment whose data dies all at once is simply deleted, whereas one that dies gradually may be
        // rewritten.
        long aligned = afterWholeSegments(startOffset, batches.bytesBetween(startOffset, start));
        long slack = Math.min(retention.segmentBytes(), retention.bytes() / ALIGNMENT_SHARE);
        return aligned < start && batches.bytesBetween(aligned, start) <= slack ? aligned : start;
    }

    /** Returns the lowest offset at which a Kafka segment that contains {@code batch} could start. */
    private long earliestSegmentStart(long startOffset, BatchLocation batch, long timestampMs) throws IOException {
        long start = startOffset;
        // The size is an estimate. If it is too low, deletion is only delayed.
        if (start < batch.baseOffset() && state.sizeBytes() > retention.segmentBytes()) {
            long excess = batches.bytesBetween(start, batch.lastOffset() + 1) - retention.segmentBytes();
            if (excess > 0) {
                start = batchAtByte(start, excess - 1)
                        .map(last -> last.lastOffset() + 1)
                        .orElse(start);
            }
        }
        long earliestMs = timestampMs - retention.segmentMs();
        if (start < batch.baseOffset()
                && timestampMs > retention.segmentMs()
                && !search.isNotOlder(batches, earliestMs, start)) {
            long first = search.firstNotOlder(state, batches, earliestMs, start, batch.baseOffset())
                    .orElse(batch)
                    .baseOffset();
            start = Math.max(start, first);
        }
        return Math.max(startOffset, Math.min(start, batch.baseOffset()));
    }

    /** Finds the batch that contains a byte, counting from the first batch that starts at or after {@code startOffset}. */
    private Optional<BatchLocation> batchAtByte(long startOffset, long position) throws IOException {
        long from = afterWholeSegments(startOffset, position);
        long bytes = from == startOffset ? 0 : batches.bytesBetween(startOffset, from);
        BatchCursor batch = batches.from(from);
        while (batch.next()) {
            bytes += batch.baseOffset() >= from ? batch.sizeBytes() : 0;
            if (bytes > position) {
                return Optional.of(batch.batch());
            }
        }
        return Optional.empty();
    }

    private long afterWholeSegments(long startOffset, long maxBytes) throws IOException {
        return Math.max(
                startOffset, batches.startAfterFreeing(startOffset, maxBytes).orElse(startOffset));
    }
}
