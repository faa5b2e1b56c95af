package io.braid.broker.queue.read;

import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.FetchedRecords;
import io.braid.protocol.records.RecordInput;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * Collects the batches for one delivery from a partition. A batch is sent as stored unless few of its records are
 * selected; those are then extracted into an uncompressed batch. Used by one thread.
 */
final class DeliveryBatches implements AutoCloseable {
    private static final int MAX_FIRST_BYTES = 1 << 20;
    /** The largest size of a record's length, attributes, timestamp and offset. */
    private static final int PREFIX_BYTES = 21;

    /** A window pays for itself if its batch has this many times as many records as a delivery. */
    private static final int MIN_DELIVERIES_PER_BATCH = 32;

    private final BatchWindows.Slot slot;
    private final Selection selection;
    private final int maxBytes;
    private final boolean mayDecompress;
    private final ByteBuffer prefix = ByteBuffer.allocate(PREFIX_BYTES);
    /** Null until the first batch, and after {@link #finish}. */
    private ByteBuf out;
    /** The number of records extracted from the current batch, or -1 once they are larger than that batch. */
    private int extracted;

    DeliveryBatches(Selection selection, int maxBytes, boolean mayDecompress, BatchWindows.Slot slot) {
        this.slot = slot;
        this.selection = selection;
        this.maxBytes = maxBytes;
        this.mayDecompress = mayDecompress;
    }

    /** Returns false if there is no room for the batch. */
    boolean add(QueueBatch stored) throws IOException {
        QueueBatch batch = narrow(stored);
        if (out == null) {
            long expected = selection.count(0, Long.MAX_VALUE) * (1 + batch.sizeInBytes() / Math.max(1, batch.count()));
            out = PooledByteBufAllocator.DEFAULT.directBuffer(
                    (int) Math.min(MAX_FIRST_BYTES, BatchHeader.SIZE + expected + expected / 2));
        }
        int start = out.writerIndex();
        long selected = selection.count(batch.firstOffset(), batch.lastOffset());
        boolean compressed = BatchHeader.compression(batch.bytes(), batch.at()) != 0;
        boolean few = compressed ? mayDecompress && 8 * selected < batch.count() : 2 * selected < batch.count();
        if (few && !compressed && batch.isDense()) {
            copySelected(batch, (int) selected);
        } else if (few || !batch.isDense()) {
            extract(batch);
        } else {
            selection.onFound(batch.firstOffset(), batch.lastOffset());
            copy(batch);
        }
        if (start > 0 && out.writerIndex() > maxBytes) {
            out.writerIndex(start);
            selection.onFull(batch.offset());
            return false;
        }
        return true;
    }

    /** Returns a window with the selected records of a large batch, or else the batch. */
    private QueueBatch narrow(QueueBatch batch) throws IOException {
        boolean compressed = BatchHeader.compression(batch.bytes(), batch.at()) != 0;
        if (batch.sizeInBytes() <= (compressed ? 0 : BatchWindows.WINDOW_BYTES)) {
            return batch;
        }
        BatchWindows.Window window = slot.get();
        if (window == null || !window.covers(batch.bytes(), batch.at(), selection)) {
            long first = selection.ceiling(batch.firstOffset());
            long span = Math.min(selection.endOffset(), batch.lastOffset() + 1) - first;
            if ((compressed && !mayDecompress)
                    || span * MIN_DELIVERIES_PER_BATCH > batch.count()
                    || span * batch.sizeInBytes() / batch.count() > BatchWindows.WINDOW_BYTES / 4
                    || !BatchHeader.verifyCrc(batch.bytes(), batch.at(), batch.sizeInBytes())) {
                return batch;
            }
            window = windowFrom(first, batch);
            slot.set(window);
        }
        return window.covers(batch.bytes(), batch.at(), selection)
                ? batch.withBytes(window.records().duplicate())
                : batch;
    }

    private BatchWindows.Window windowFrom(long first, QueueBatch batch) throws IOException {
        ByteBuffer header = ByteBuffer.wrap(Utils.toArray(batch.bytes().slice(batch.at(), BatchHeader.SIZE)));
        ByteBuf window = Unpooled.buffer(BatchWindows.WINDOW_BYTES).writeBytes(header.duplicate());
        long last = batch.lastOffset();
        int count = 0;
        try (RecordInput record = RecordInput.ofStored(batch.bytes(), batch.at(), BufferSupplier.NO_CACHING)) {
            record.skipRecordsBefore(first);
            while (record.next()) {
                if (record.offset() < first) {
                    continue;
                }
                if (record.remaining() > window.writableBytes() - PREFIX_BYTES) {
                    last = record.offset() - 1;
                    break;
                }
                write(record, batch, window);
                count++;
            }
        }
        ByteBuffer records = window.nioBuffer().slice();
        BatchHeader.setUncompressed(records, 0, count, records.limit());
        return new BatchWindows.Window(header, first, last, records);
    }

    private void copy(QueueBatch batch) {
        out.writeBytes(batch.bytes().slice(batch.at(), batch.sizeInBytes()));
    }

    /** Copies records without decoding them. In a dense, uncompressed batch, their lengths are enough to find them. */
    private void copySelected(QueueBatch batch, int count) throws IOException {
        int start = out.writerIndex();
        ByteBuffer from = batch.bytes().slice(batch.at(), batch.sizeInBytes());
        ByteBuf source = Unpooled.wrappedBuffer(from);
        out.writeBytes(source, 0, BatchHeader.SIZE);
        int at = BatchHeader.SIZE;
        long offset = batch.offset();
        for (int left = count; left > 0; ) {
            long first = selection.ceiling(Math.max(offset, batch.firstOffset()));
            int run = (int) Math.min(left, selection.endOfRun(first, 0) - first);
            int runStart = skipRecords(from, at, (int) (first - offset));
            at = skipRecords(from, runStart, run);
            out.writeBytes(source, runStart, at - runStart);
            offset = first + run;
            selection.onFound(first, offset - 1);
            left -= run;
        }
        seal(start, count);
    }

    /** Returns the index after a number of records. A repeated length needs no decoding, so the processor can load ahead. */
    private static int skipRecords(ByteBuffer batch, int start, int count) throws IOException {
        int at = start;
        int size = 0;
        int knownPrefix = Integer.MAX_VALUE;
        for (int i = 0; i < count; i++) {
            int firstBytes = batch.getShort(at);
            if (firstBytes != knownPrefix) {
                int length = ByteUtils.readVarint(batch.position(at));
                int lengthBytes = batch.position() - at;
                size = length < 0 ? -1 : lengthBytes + length;
                knownPrefix = lengthBytes <= Short.BYTES ? firstBytes : Integer.MAX_VALUE;
            }
            if (size < 0 || size > batch.limit() - at) {
                throw new IOException("the batch at offset " + BatchHeader.baseOffset(batch, 0)
                        + " has a record with an invalid size of " + size);
            }
            at += size;
        }
        return at;
    }

    /** Completes the header of the uncompressed batch at the end of the output. */
    private void seal(int start, int count) {
        ByteBuffer written = out.nioBuffer(start, out.writerIndex() - start);
        BatchHeader.setUncompressed(written, 0, count, written.limit());
    }

    private void extract(QueueBatch batch) throws IOException {
        int start = out.writerIndex();
        out.writeBytes(batch.bytes().slice(batch.at(), BatchHeader.SIZE));
        extracted = 0;
        QueueLog.forEachRecord(selection, batch, (offset, source, record) -> {
            selection.onFound(offset, offset);
            if (extracted < 0 || (long) out.writerIndex() - start + record.sizeInBytes() > batch.sizeInBytes()) {
                extracted = -1;
            } else {
                write(record, batch, out);
                extracted++;
            }
        });
        if (extracted > 0) {
            seal(start, extracted);
        } else {
            out.writerIndex(start);
            if (extracted < 0) {
                copy(batch);
            }
        }
    }

    private void write(RecordInput record, QueueBatch batch, ByteBuf to) throws IOException {
        long timestampDelta = record.timestamp() - BatchHeader.baseTimestamp(batch.bytes(), batch.at());
        ByteUtils.writeVarint(
                1
                        + ByteUtils.sizeOfVarlong(timestampDelta)
                        + ByteUtils.sizeOfVarint(record.offsetDelta())
                        + record.remaining(),
                prefix.clear());
        ByteUtils.writeVarlong(timestampDelta, prefix.put((byte) 0));
        ByteUtils.writeVarint(record.offsetDelta(), prefix);
        to.writeBytes(prefix.flip());
        record.transfer(record.remaining(), to::writeBytes);
    }

    /** Returns the batches, which the caller then owns. */
    FetchedRecords finish() {
        if (out == null || !out.isReadable()) {
            return FetchedRecords.EMPTY;
        }
        if (out.capacity() > 2L * out.writerIndex()) {
            out.capacity(out.writerIndex()); // the response is charged by its size, and may wait a long time
        }
        FetchedRecords records = FetchedRecords.of(List.of(new FetchedRecords.Bytes(out)));
        out = null;
        return records;
    }

    @Override
    public void close() {
        if (out != null) {
            out.release();
        }
    }
}
