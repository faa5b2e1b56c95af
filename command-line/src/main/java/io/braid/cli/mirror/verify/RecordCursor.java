package io.braid.cli.mirror.verify;

import io.braid.cli.mirror.verify.PartitionReader.Batch;
import io.braid.cli.mirror.verify.PartitionReader.Outcome;
import io.braid.protocol.stream.StreamChange;
import java.util.ArrayDeque;
import java.util.Deque;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;

/**
 * Iterates over an offset range of a partition, by batch or by record. Holds one fetch response, and decompresses a
 * batch only if the caller requests its records. Confined to one thread.
 */
final class RecordCursor implements AutoCloseable {

    private final PartitionReader reader;
    private final long end;
    private final BufferSupplier buffers = BufferSupplier.create();
    private final Deque<Batch> fetched = new ArrayDeque<>();
    private long position;
    private CloseableIterator<Record> records; // null while the current batch is unopened
    private Record record;

    RecordCursor(PartitionReader reader, long from, long end) {
        this.reader = reader;
        this.position = Math.max(from, reader.bounds().start());
        this.end = end;
    }

    /** Returns the current batch, or null at the end of the range. */
    Batch batch() {
        while (position < end && fetched.isEmpty()) {
            fetched.addAll(reader.read(position));
            if (fetched.isEmpty()) {
                position = end;
            }
        }
        return position < end ? fetched.element() : null;
    }

    /** Returns the current batch if it is unopened and entirely within the range, and otherwise null. */
    RecordBatch wholeBatch() {
        Batch batch = batch();
        boolean whole = batch != null
                && records == null
                && batch.content().magic() == RecordBatch.MAGIC_VALUE_V2
                && batch.content().baseOffset() >= position
                && batch.content().lastOffset() < end;
        return whole ? batch.content() : null;
    }

    /** Such a marker counts as an empty batch, because compaction and erasure create it from a batch with records. */
    static boolean isStreamMarker(RecordBatch batch) {
        return batch.isControlBatch() && batch.producerId() == StreamChange.MARKER_PRODUCER_ID;
    }

    static int count(RecordBatch batch) {
        return isStreamMarker(batch) ? 0 : batch.countOrNull();
    }

    void skipBatch() {
        close();
        position = Math.max(position, fetched.remove().content().nextOffset());
    }

    /** Returns the current record, or null at the end of the range. */
    Record record() {
        while (record == null && batch() != null) {
            if (records == null) {
                records = batch().content().streamingIterator(buffers);
            }
            if (!records.hasNext() || isStreamMarker(batch().content())) {
                skipBatch();
                continue;
            }
            Record next = records.next();
            if (next.offset() >= position) {
                position = next.offset();
                record = position < end ? next : null;
            }
        }
        return record;
    }

    void skipRecord() {
        position = record.offset() + 1;
        record = null;
        if (!records.hasNext()) {
            skipBatch();
        }
    }

    /** Returns whether the current record replaces earlier records with its key during compaction. */
    boolean replacesKey() {
        return record.hasKey() && !batch().content().isControlBatch() && batch().outcome() == Outcome.COMMITTED;
    }

    @Override
    public void close() {
        if (records != null) {
            records.close();
            records = null;
        }
    }
}
