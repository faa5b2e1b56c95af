package io.braid.broker.reader;

import io.braid.protocol.fetch.AbortFilter;
import io.braid.protocol.records.Decompression;
import io.braid.protocol.records.DecompressionLimitException;
import io.braid.protocol.records.RecordStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;

/** Iterates over the fetched records of a partition with {@code read_committed} semantics. Stateless. */
public final class RecordScan {
    /** The limit for headers in one record. Each header becomes several objects, however small it is. */
    public static final int MAX_HEADERS = 10_000;

    /** Receives records. */
    @FunctionalInterface
    public interface Sink {
        /** Receives a record, which is valid only during this call. Returns false to stop the scan. */
        boolean accept(Record record);
    }

    /** Receives a placeholder for each batch whose records are too large to decode. */
    @FunctionalInterface
    public interface LargeSink {
        /** Receives the position and size of an oversized batch. */
        void accept(long offset, long timestampMs, int sizeBytes);
    }

    private RecordScan() {}

    /** Scans a fetch response, which may consist of a single oversized batch. */
    public static long forEach(Fetched fetched, long from, Sink sink, LargeSink largeSink) {
        if (fetched.large().isEmpty()) {
            return forEach(fetched.batches(), fetched.aborted(), from, sink, largeSink);
        }
        Fetched.Large large = fetched.large().get();
        if (fetched.aborted().stream().noneMatch(one -> one.producerId() == large.producerId())) {
            largeSink.accept(Math.max(from, large.baseOffset()), large.timestampMs(), large.sizeBytes());
        }
        return large.lastOffset() + 1;
    }

    /**
     * Passes the records from an offset onward to the sink, skipping control records and aborted transactions.
     *
     * @param batches complete batches
     * @param aborted the aborted transactions from the fetch response
     * @return the offset after the last scanned record
     */
    public static long forEach(
            ByteBuffer batches, List<AbortedTransaction> aborted, long from, Sink sink, LargeSink largeSink) {
        AbortFilter transactions = new AbortFilter(aborted);
        long next = from;
        int at = batches.position();
        for (RecordBatch batch : MemoryRecords.readableRecords(batches.slice()).batches()) {
            boolean visible = transactions.isVisible(batches, at);
            if (visible && batch.lastOffset() >= next && isTooLarge(batch, batches, at)) {
                largeSink.accept(Math.max(next, batch.baseOffset()), batch.maxTimestamp(), batch.sizeInBytes());
            } else if (visible) {
                Decompression.requireLibrary(batch.compressionType());
                try (CloseableIterator<Record> records = batch.streamingIterator(BufferSupplier.NO_CACHING)) {
                    while (records.hasNext()) {
                        Record record = records.next();
                        if (record.offset() >= next) {
                            next = record.offset() + 1;
                            if (!sink.accept(record)) {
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

    /** Returns whether decoding a batch needs too much memory for the codec, a record or its headers. */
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
}
