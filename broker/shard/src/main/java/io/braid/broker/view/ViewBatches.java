package io.braid.broker.view;

import io.braid.broker.shard.read.SharedLogSnapshot;
import io.braid.broker.shard.replica.LogStarts;
import io.braid.log.read.LogOrderReader;
import io.braid.log.read.OrderedBatch;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.FetchedRecords;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;

/** Gives a queue random access to a view's records in one snapshot of a shard. Used by one thread; every read blocks. */
public final class ViewBatches {
    /** The first read after a seek covers about twice the distance between two marks of a segment's index. */
    private static final int FIRST_READ_BYTES = 32 << 10;

    /** A seek is cheaper than reading past this many offsets. */
    private static final int SEEK_OFFSETS = 256;

    private static final int EXPECTED_RESPONSE_BYTES = 16 << 10;

    /** Receives the stored batches of a view, other than markers. */
    @FunctionalInterface
    public interface Visitor {
        /**
         * Returns false to stop.
         *
         * @param logStartOffset the first existing offset of the batch's partition
         * @param open whether an undecided transaction hides the batch from the reader
         */
        boolean visit(OrderedBatch batch, String topic, long logStartOffset, boolean open) throws IOException;
    }

    private final ViewReader reader;
    private final SharedLogSnapshot sharedLog;
    private final ViewTopics topics;

    ViewBatches(ViewReader reader, SharedLogSnapshot sharedLog) {
        this.reader = reader;
        this.sharedLog = sharedLog;
        topics = reader.topics(sharedLog);
    }

    /**
     * Visits the batches that overlap a range of committed offsets. Skips aborted batches if the reader uses {@code read_committed}.
     *
     * @param maxBytes the approximate number of log bytes to scan
     * @return the offset to continue from, unless the visitor stopped the read
     */
    public long forEach(long fromOffset, long endOffset, int maxBytes, Visitor visitor) throws IOException {
        ViewTransactions transactions = reader.transactions(sharedLog);
        try (LogStarts.Reader starts = sharedLog.starts().reader()) {
            return sharedLog.read(reader.log(), fromOffset, endOffset, maxBytes, topics, next -> {
                if (BatchHeader.isControl(next.bytes(), next.at())
                        || !topics.contains(next.topicIdMsb(), next.topicIdLsb())) {
                    return true;
                }
                ViewTransactions.Outcome outcome = transactions.of(next, topics);
                OrderedBatch visible = sharedLog.erasures().hideIn(next);
                return switch (outcome) {
                    case ABORTED, DELETED -> true;
                    case COMMITTED, OPEN ->
                        BatchHeader.isControl(visible.bytes(), visible.at())
                                || visitor.visit(
                                        visible,
                                        topics.name(),
                                        starts.of(next.topicIdMsb(), next.topicIdLsb(), next.partition()),
                                        outcome == ViewTransactions.Outcome.OPEN);
                };
            });
        }
    }

    /** Returns the partition of the batch being visited, whose own number is the one that the shard stores it under. */
    public int partitionOf(OrderedBatch batch) {
        return topics.partitionOf(batch.partition());
    }

    /** Returns the selected records below a committed offset as a consumer of the view sees them. The first record may exceed {@code maxBytes}. */
    public FetchedRecords select(OffsetSelection selection, long endOffset, int maxBytes, ByteBufAllocator alloc)
            throws IOException {
        try (BatchPacker packer = new BatchPacker(alloc, maxBytes, EXPECTED_RESPONSE_BYTES);
                LogStarts.Reader starts = sharedLog.starts().reader()) {
            long offset = selection.ceiling(0);
            ViewTransactions none = reader.transactions(sharedLog, false);
            ViewPass pass =
                    new ViewPass(sharedLog, packer, topics, starts, offset, none, reader.isAsStored(), selection);
            LogOrderReader.Sink selected = next -> {
                long distance = selection.ceiling(next.offset()) - (next.endOffset() - 1);
                return distance > 0 ? distance < SEEK_OFFSETS : pass.take(next);
            };
            while (offset < endOffset && !pass.isStopped()) {
                offset = selection.ceiling(
                        sharedLog.read(reader.log(), offset, endOffset, FIRST_READ_BYTES, topics, selected));
            }
            if (pass.isStopped()) {
                selection.onFull(pass.nextOffset());
            }
            return packer.finish();
        }
    }
}
