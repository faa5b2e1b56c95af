package io.braid.broker.reader;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;

/** Recognizes the batches of aborted transactions in one partition's fetch response. Used by one thread at a time. */
public final class AbortedBatches {
    private final PriorityQueue<AbortedTransaction> upcoming =
            new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));
    /** The producers whose current transaction ends with an abort marker. */
    private final Set<Long> open = new HashSet<>();

    public AbortedBatches(List<AbortedTransaction> aborted) {
        upcoming.addAll(aborted);
    }

    /** Returns whether a batch is neither aborted nor a marker. Call it for every batch, in offset order. */
    public boolean isVisible(RecordBatch batch) {
        while (!upcoming.isEmpty() && upcoming.peek().firstOffset() <= batch.lastOffset()) {
            open.add(upcoming.poll().producerId());
        }
        if (!batch.isControlBatch()) {
            return !batch.isTransactional() || !open.contains(batch.producerId());
        }
        if (isAbort(batch)) {
            open.remove(batch.producerId());
        }
        return false;
    }

    private static boolean isAbort(RecordBatch batch) {
        try (CloseableIterator<Record> records = batch.streamingIterator(BufferSupplier.NO_CACHING)) {
            return records.hasNext() && ControlRecordType.parse(records.next().key()) == ControlRecordType.ABORT;
        }
    }
}
