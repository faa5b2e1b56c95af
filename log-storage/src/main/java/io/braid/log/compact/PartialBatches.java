package io.braid.log.compact;

import io.braid.log.entry.EntryBatch;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.BatchWriter;
import io.braid.protocol.records.Decompression;
import io.braid.protocol.records.DecompressionLimitException;
import io.braid.protocol.records.RecordInput;
import io.braid.protocol.stream.StreamChange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/** Copies a batch with fewer records, but the same offsets, leader epoch, producer and sequence numbers. Stateless. */
public final class PartialBatches {
    private PartialBatches() {}

    /**
     * Returns the batch with only some of its records, in the same codec. The last of them has the batch's {@link StreamChange}.
     *
     * @param indexes the positions of the records in the batch; at least one
     * @param flags the attributes to add
     * @throws DecompressionLimitException if the records are malformed, or exceed a memory limit
     */
    public static ByteBuffer retain(
            ByteBuffer batch,
            BitSet indexes,
            int flags,
            long baseTimestamp,
            long maxTimestamp,
            BufferSupplier decompression)
            throws IOException {
        int at = batch.position();
        // A batch can grow: a delete horizon lengthens its timestamps, and the producer may have compressed it better.
        int maxBytes = (int)
                Math.min(EntryBatch.MAX_BATCH_BYTES, Math.max(Decompression.BUDGET_BYTES, 3L * batch.remaining()));
        CompressionType codec = CompressionType.forId(BatchHeader.compression(batch, at));
        StreamChange orphaned =
                indexes.length() < BatchHeader.count(batch, at) ? StreamChange.in(batch, at) : StreamChange.NONE;
        try (RecordInput record = RecordInput.ofStored(batch, at, decompression);
                BatchWriter out =
                        new BatchWriter(batch.slice(at, BatchHeader.SIZE), codec, batch.remaining(), maxBytes)) {
            for (int i = 0; i < indexes.length() && !out.isFull() && record.next(); i++) {
                if (i == indexes.length() - 1 && !orphaned.isNone()) {
                    ByteBuffer fields = orphaned.addedTo(record.readBytes(record.remaining()));
                    out.startRecord(record.timestamp() - baseTimestamp, record.offsetDelta(), fields.remaining());
                    out.accept(fields);
                } else if (indexes.get(i)) {
                    out.startRecord(record.timestamp() - baseTimestamp, record.offsetDelta(), record.remaining());
                    record.transfer(record.remaining(), out);
                }
            }
            ByteBuffer left = out.finish()
                    .orElseThrow(() ->
                            new DecompressionLimitException("the compacted batch would exceed " + maxBytes + " bytes"));
            BatchHeader.setRecords(left, 0, flags, baseTimestamp, maxTimestamp, indexes.cardinality());
            return left;
        } catch (IOException | RuntimeException e) {
            throw BatchCleaner.unreadable(e);
        } catch (OutOfMemoryError e) { // direct memory is exhausted; the next round repeats the pass
            throw new IOException("not enough memory to compact a batch of " + batch.remaining() + " bytes", e);
        }
    }

    /** Like {@link #header}, but returns a marker if the batch has a {@link StreamChange}. */
    public static ByteBuffer headerOrMarker(ByteBuffer batch) {
        StreamChange change = StreamChange.in(batch, batch.position());
        return change.isNone() ? header(batch) : change.markerFor(batch, batch.position());
    }

    /** Returns the batch without records. */
    public static ByteBuffer header(ByteBuffer bytes) {
        if (bytes.remaining() == BatchHeader.SIZE) {
            return bytes;
        }
        RecordBatch batch =
                MemoryRecords.readableRecords(bytes.slice()).batchIterator().next();
        ByteBuffer output = ByteBuffer.allocate(BatchHeader.SIZE);
        DefaultRecordBatch.writeEmptyHeader(
                output,
                batch.magic(),
                batch.producerId(),
                batch.producerEpoch(),
                batch.baseSequence(),
                batch.baseOffset(),
                batch.lastOffset(),
                batch.partitionLeaderEpoch(),
                batch.timestampType(),
                batch.maxTimestamp(),
                batch.isTransactional(),
                batch.isControlBatch());
        return output.flip();
    }
}
