package io.braid.broker.http.record;

import io.braid.protocol.records.Decompression;
import io.braid.protocol.records.DecompressionLimitException;
import io.braid.protocol.records.RecordStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;

/** Goes over what was fetched of a partition, as a consumer that reads committed transactions only. Stateless. */
final class RecordScan {
    /** Each header of a record becomes several objects, however small it is. */
    static final int MAX_HEADERS = 10_000;

    /** Takes records. */
    @FunctionalInterface
    interface Sink {
        /** Takes a record, which is good until this returns. False when no further one is wanted. */
        boolean take(Record record);
    }

    /** Takes what stands for a batch with records that are too large to be read here. */
    @FunctionalInterface
    interface LargeSink {
        /**
         * Takes a place in the log.
         *
         * @param sizeBytes of the batch
         */
        void take(long offset, long timestampMs, int sizeBytes);
    }

    private RecordScan() {}

    /** The same for an answer, which may be a single large batch. */
    static long forEach(Fetched fetched, long from, Sink sink, LargeSink largeSink) {
        if (fetched.large().isEmpty()) {
            return forEach(fetched.batches(), fetched.aborted(), from, sink, largeSink);
        }
        Fetched.Large large = fetched.large().get();
        if (fetched.aborted().stream().noneMatch(one -> one.producerId() == large.producerId())) {
            largeSink.take(Math.max(from, large.baseOffset()), large.timestampMs(), large.sizeBytes());
        }
        return large.lastOffset() + 1;
    }

    /**
     * Hands out the records from an offset on, without control records and those of aborted transactions.
     *
     * @param batches whole ones
     * @param aborted transactions, as the answer to a fetch names them
     * @return the offset behind the last record that was looked at
     */
    static long forEach(
            ByteBuffer batches, List<AbortedTransaction> aborted, long from, Sink sink, LargeSink largeSink) {
        PriorityQueue<AbortedTransaction> toCome =
                new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));
        toCome.addAll(aborted);
        Set<Long> open = new HashSet<>(); // producers whose transaction was aborted further on
        long next = from;
        int at = batches.position();
        for (RecordBatch batch : MemoryRecords.readableRecords(batches.slice()).batches()) {
            while (!toCome.isEmpty() && toCome.peek().firstOffset() <= batch.lastOffset()) {
                open.add(toCome.poll().producerId());
            }
            if (batch.isControlBatch()) {
                if (isAbort(batch)) {
                    open.remove(batch.producerId());
                }
            } else if (batch.lastOffset() >= next
                    && !(batch.isTransactional() && open.contains(batch.producerId()))
                    && isTooLarge(batch, batches, at)) {
                largeSink.take(Math.max(next, batch.baseOffset()), batch.maxTimestamp(), batch.sizeInBytes());
            } else if (!batch.isTransactional() || !open.contains(batch.producerId())) {
                try (CloseableIterator<Record> records = batch.streamingIterator(BufferSupplier.NO_CACHING)) {
                    while (records.hasNext()) {
                        Record record = records.next();
                        if (record.offset() >= next) {
                            next = record.offset() + 1;
                            if (!sink.take(record)) {
                                return next;
                            }
                        }
                    }
                }
            }
            next = Math.max(next, batch.nextOffset());
            at += batch.sizeInBytes();
        }
        return next;
    }

    /** Returns whether the codec, a decompressed record or its headers would need too much memory. */
    private static boolean isTooLarge(RecordBatch batch, ByteBuffer batches, int at) {
        if (!batch.isCompressed() && batch.sizeInBytes() <= 2 * MAX_HEADERS) { // a header has at least two bytes
            return false;
        }
        try (RecordStream record =
                new RecordStream(batches, at, Decompression.Source.REQUEST, BufferSupplier.NO_CACHING)) {
            while (record.next()) {
                if (record.sizeInBytes() > Fetched.MAX_BYTES) {
                    return true;
                }
                record.skipField();
                record.skipField();
                if (record.readVarint() > MAX_HEADERS) {
                    return true;
                }
            }
            return false;
        } catch (DecompressionLimitException e) {
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isAbort(RecordBatch batch) {
        try (CloseableIterator<Record> records = batch.streamingIterator(BufferSupplier.NO_CACHING)) {
            return records.hasNext() && ControlRecordType.parse(records.next().key()) == ControlRecordType.ABORT;
        }
    }
}
