package io.braid.broker.queue.read;

import io.braid.broker.config.key.QueueSettings;
import io.braid.broker.queue.core.ScanResult;
import io.braid.broker.shard.read.PartitionSnapshot;
import io.braid.image.TopicImage;
import io.braid.image.ViewImage;
import io.braid.log.read.OffsetAndTimestamp;
import io.braid.protocol.records.FetchedRecords;
import io.braid.protocol.records.RecordInput;
import java.io.IOException;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/** A snapshot of the records of one queue: a partition, or a view's part of a shard. Used by one thread; reads may block. */
public abstract sealed class QueueLog permits PartitionLog, ViewLog {
    private static final int READ_BYTES = 1 << 20;
    /** Passing over this many unselected batches is cheaper than another lookup in the index. */
    private static final int NEAR_BATCHES = 4;

    final TopicImage topic;
    final int partition;
    final PartitionSnapshot snapshot;

    QueueLog(TopicImage topic, int partition, PartitionSnapshot snapshot) {
        this.topic = topic;
        this.partition = partition;
        this.snapshot = snapshot;
    }

    /** Wraps a snapshot. {@code committed} skips aborted batches; a view's snapshot must have the same isolation level. */
    public static QueueLog of(TopicImage topic, int partition, PartitionSnapshot snapshot, boolean committed) {
        return topic.isView()
                ? new ViewLog(new ViewImage(topic), partition, snapshot)
                : new PartitionLog(topic, partition, snapshot, committed);
    }

    /** Returns whether the records from an offset on can be read without blocking. */
    public final boolean isHot(long offset) {
        return snapshot.view().isEmpty() || snapshot.view().get().hot(offset);
    }

    /** See {@code QueueIo.findOffset}. Blocks only for a timestamp. */
    public final long findOffset(long timestampMs) throws IOException {
        if (timestampMs == QueueSettings.EARLIEST) {
            return snapshot.logStartOffset();
        }
        long end = snapshot.highWatermark();
        return timestampMs == QueueSettings.LATEST || snapshot.view().isEmpty()
                ? end
                : snapshot.view()
                        .get()
                        .offsetForTimestamp(timestampMs, end)
                        .map(OffsetAndTimestamp::offset)
                        .orElse(end);
    }

    /**
     * Returns batches that contain the selected records. The first batch may exceed {@code maxBytes}.
     *
     * @param mayDecompress whether the thread has time to extract a few records from a compressed batch
     */
    public abstract FetchedRecords select(
            Selection selection, int maxBytes, boolean mayDecompress, BatchWindows.Slot slot) throws IOException;

    /** Returns whether this is a view that covers a topic. */
    boolean covers(String topicName) {
        return false;
    }

    /** Returns the tenant of a batch, or {@link ScanResult#NONE} unless this is a view. */
    long tenantOf(QueueBatch batch, LaneHash hash) {
        return ScanResult.NONE;
    }

    /** Returns {@link io.braid.log.retention.ExpiryHistory#stampFrom}, or 0 unless this is a view. */
    long expiryStamp(long fromOffset) throws IOException {
        return 0;
    }

    /** Returns the approximate number of records from an offset on. */
    abstract long countFrom(long offset) throws IOException;

    /**
     * Visits about {@code maxBytes} of the batches that overlap a non-empty range of committed offsets, other than markers.
     *
     * @return a higher offset to continue from, unless the visitor stopped the read
     */
    abstract long forEach(long fromOffset, long endOffset, int maxBytes, QueueBatch.Visitor visitor) throws IOException;

    /** Visits each batch that overlaps a selection once. */
    final void forEach(Selection selection, QueueBatch.Visitor visitor) throws IOException {
        long[] next = {0};
        long[] batchRecords = {1};
        for (long from = selection.ceiling(0); from < snapshot.highWatermark(); from = selection.ceiling(next[0])) {
            long end = Math.min(selection.endOfRun(from, NEAR_BATCHES * batchRecords[0]), snapshot.highWatermark());
            long reached = forEach(from, end, READ_BYTES, batch -> {
                boolean more = selection.ceiling(batch.firstOffset()) > batch.lastOffset() || visitor.visit(batch);
                next[0] = more ? batch.lastOffset() + 1 : Long.MAX_VALUE;
                batchRecords[0] = batch.count();
                return more;
            });
            next[0] = Math.max(next[0], reached);
        }
    }

    /** Receives a record whose stream is at its key. */
    @FunctionalInterface
    interface RecordVisitor {
        void visit(long offset, QueueBatch batch, RecordInput record) throws IOException;
    }

    /** Visits the selected records that still exist. */
    final void forEachRecord(Selection selection, RecordVisitor visitor) throws IOException {
        forEach(selection, batch -> {
            forEachRecord(selection, batch, visitor);
            return true;
        });
    }

    static void forEachRecord(Selection selection, QueueBatch batch, RecordVisitor visitor) throws IOException {
        try (RecordInput record = RecordInput.ofStored(batch.bytes(), batch.at(), BufferSupplier.NO_CACHING)) {
            long last = batch.lastOffset();
            long wanted = selection.ceiling(batch.firstOffset());
            while (wanted <= last && record.next()) {
                long offset = batch.offset() + record.offsetDelta();
                if (offset >= wanted) {
                    if (offset == wanted || selection.ceiling(offset) == offset) {
                        visitor.visit(offset, batch, record);
                    }
                    wanted = selection.ceiling(offset + 1);
                }
            }
        }
    }
}
