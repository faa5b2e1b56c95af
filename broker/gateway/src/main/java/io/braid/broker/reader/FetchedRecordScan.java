package io.braid.broker.reader;

import io.braid.broker.produce.codec.BatchDecompressor;
import io.braid.protocol.fetch.AbortFilter;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.Decompression;
import io.braid.protocol.records.DecompressionLimitException;
import io.braid.protocol.records.RecordInput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.apache.kafka.common.utils.internals.CloseableIterator;

/** Iterates over the fetched records of a partition with {@code read_committed} semantics. Stateless. */
public final class FetchedRecordScan {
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

    private FetchedRecordScan() {}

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
            if (transactions.isVisible(batches, at) && batch.lastOffset() >= next) {
                ByteBuffer plain = plainRecords(batch, batches, at);
                if ((plain == null || hasLongRecord(plain)) && isTooLarge(batches, at)) {
                    largeSink.accept(Math.max(next, batch.baseOffset()), batch.maxTimestamp(), batch.sizeInBytes());
                } else {
                    long stoppedAt =
                            plain == null ? stream(batch, next, sink) : read(batch, batches, at, plain, next, sink);
                    if (stoppedAt >= 0) {
                        return stoppedAt;
                    }
                }
            }
            next = Math.max(next, batch.nextOffset());
            at += batch.sizeInBytes();
        }
        return next;
    }

    /** Returns a batch's records without compression, or null if they must be streamed. */
    private static ByteBuffer plainRecords(RecordBatch batch, ByteBuffer batches, int at) {
        ByteBuffer stored = batches.slice(at + BatchHeader.SIZE, batch.sizeInBytes() - BatchHeader.SIZE);
        if (!batch.isCompressed()) {
            return stored;
        }
        ByteBuffer[] copy = {null};
        BatchDecompressor.readCopy(
                batch.compressionType(),
                stored,
                BatchDecompressor.MAX_BYTES,
                records -> copy[0] = ByteBuffer.wrap(Utils.toArray(records)));
        return copy[0];
    }

    /** Returns whether a record has room for too many headers, each of which has at least two bytes. */
    private static boolean hasLongRecord(ByteBuffer plain) {
        for (ByteBuffer rest = plain.duplicate(); rest.remaining() > 2 * MAX_HEADERS; ) {
            int size = ByteUtils.readVarint(rest);
            if (size < 0 || size > 2 * MAX_HEADERS || size > rest.remaining()) {
                return true;
            }
            rest.position(rest.position() + size);
        }
        return false;
    }

    /** Returns the offset after the record at which the sink has stopped, or -1. */
    private static long read(RecordBatch batch, ByteBuffer batches, int at, ByteBuffer plain, long from, Sink sink) {
        long baseOffset = batch.baseOffset();
        long baseTimestamp = BatchHeader.baseTimestamp(batches, at);
        int baseSequence = batch.baseSequence();
        Long appendTime = BatchHeader.isLogAppendTime(batches, at) ? batch.maxTimestamp() : null;
        // Compaction leaves gaps, so the last offset bounds the number of records that are still needed.
        int left = BatchHeader.count(batches, at);
        for (long needed = batch.nextOffset() - from; left > needed; left--) {
            int size = ByteUtils.readVarint(plain);
            plain.position(plain.position() + size);
        }
        for (; left > 0; left--) {
            ByteBuffer source = batch.isCompressed() ? copyOfNext(plain) : plain;
            Record record = DefaultRecord.readFrom(source, baseOffset, baseTimestamp, baseSequence, appendTime);
            if (record.offset() >= from && !sink.accept(record)) {
                return record.offset() + 1;
            }
        }
        return -1;
    }

    /** Copies a record, so that a page that keeps it does not retain the entire decompressed batch. */
    private static ByteBuffer copyOfNext(ByteBuffer plain) {
        int start = plain.position();
        int size = ByteUtils.readVarint(plain);
        plain.position(plain.position() + size);
        byte[] copy = new byte[plain.position() - start];
        plain.get(start, copy);
        return ByteBuffer.wrap(copy);
    }

    /** Returns the offset after the record at which the sink has stopped, or -1. */
    private static long stream(RecordBatch batch, long from, Sink sink) {
        Decompression.requireLibrary(batch.compressionType());
        try (CloseableIterator<Record> records = batch.streamingIterator(BufferSupplier.NO_CACHING)) {
            while (records.hasNext()) {
                Record record = records.next();
                if (record.offset() >= from && !sink.accept(record)) {
                    return record.offset() + 1;
                }
            }
        }
        return -1;
    }

    /** Returns whether decoding a batch needs too much memory for the codec, a record or its headers. */
    private static boolean isTooLarge(ByteBuffer batches, int at) {
        try (RecordInput record =
                new RecordInput(batches, at, Decompression.Source.REQUEST, BufferSupplier.NO_CACHING)) {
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
