package io.braid.broker.view;

import io.braid.broker.shard.read.SharedLogSnapshot;
import io.braid.broker.shard.replica.LogStarts;
import io.braid.log.read.OffsetAndTimestamp;
import io.braid.log.read.OrderedBatch;
import io.braid.log.read.SegmentSpan;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.RecordInput;
import java.io.IOException;
import java.util.Optional;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/** Searches a view's records in one shard for a timestamp. Used by one thread. */
final class TimestampSearch {
    /** Selects the record with the largest timestamp. */
    static final long MAX_TIMESTAMP = Long.MAX_VALUE;

    private static final int PIECE_BYTES = 64 << 20;

    private final ViewReader reader;
    private final SharedLogSnapshot whole;
    private final ViewTopics topics;
    private final long wantedMs;
    private final BufferSupplier buffers = BufferSupplier.create();
    private Optional<OffsetAndTimestamp> found = Optional.empty();

    /** The minimum timestamp of the next matching record. */
    private long minimumMs;

    /** Creates a search for the first record whose timestamp is at least {@code wantedMs}. */
    TimestampSearch(ViewReader reader, SharedLogSnapshot whole, long wantedMs) {
        this.reader = reader;
        this.whole = whole;
        this.topics = reader.topics(whole);
        this.wantedMs = wantedMs;
        this.minimumMs = wantedMs;
    }

    Optional<OffsetAndTimestamp> run(long endOffset) throws IOException {
        if (wantedMs != MAX_TIMESTAMP) {
            long offset = whole.entries()
                    .find(reader.log(), wantedMs, whole.entryEnd(endOffset), topics)
                    .map(OffsetAndTimestamp::offset)
                    .orElse(endOffset);
            read(offset, endOffset);
            return found;
        }
        // The newest segments usually have the largest timestamps, so the indexes rule out the older ones.
        Optional<SegmentSpan> span = whole.entries().spanBefore(endOffset);
        for (; span.isPresent(); span = whole.entries().spanBefore(span.get().fromOffset())) {
            minimumMs = found.map(OffsetAndTimestamp::timestampMs).orElse(Long.MIN_VALUE); // an older record wins a tie
            if (span.get().reaches(minimumMs, topics)) {
                read(span.get().fromOffset(), Math.min(endOffset, span.get().endOffset()));
            }
        }
        return found;
    }

    private void read(long fromOffset, long endOffset) throws IOException {
        try (LogStarts.Reader starts = whole.starts().reader()) {
            long offset = fromOffset;
            while (offset < endOffset && (wantedMs == MAX_TIMESTAMP || found.isEmpty())) {
                offset = whole.read(reader.log(), offset, endOffset, PIECE_BYTES, topics, batch -> take(batch, starts));
            }
        }
    }

    private boolean take(OrderedBatch next, LogStarts.Reader starts) throws IOException {
        long youngest = BatchHeader.maxTimestamp(next.bytes(), next.at());
        if (BatchHeader.isControl(next.bytes(), next.at()) || youngest < minimumMs) {
            return true;
        }
        long logStart = starts.of(next.topicIdMsb(), next.topicIdLsb(), next.partition());
        try (RecordInput record = RecordInput.ofStored(next.bytes(), next.at(), buffers)) {
            while (record.next()) {
                if (record.timestamp() >= minimumMs && record.offset() >= logStart) {
                    found = Optional.of(new OffsetAndTimestamp(
                            next.offset() + record.offsetDelta(), record.timestamp(), whole.epochOf(next)));
                    if (wantedMs != MAX_TIMESTAMP) {
                        return false;
                    }
                    minimumMs = Math.max(record.timestamp(), record.timestamp() + 1);
                }
            }
        }
        return true;
    }
}
