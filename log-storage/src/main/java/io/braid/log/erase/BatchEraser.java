package io.braid.log.erase;

import io.braid.log.compact.PartialBatches;
import io.braid.log.segment.BatchFilter;
import io.braid.log.table.PartitionKey;
import io.braid.protocol.invariant.Invariants;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.RecordInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * Removes erased records from batches. A batch that loses all records remains as a header or a stream's marker, so that offsets stay contiguous
 * and retries are still recognized. Transaction markers are never changed. Thread-safe.
 */
public record BatchEraser(ErasedRecords erased) implements BatchFilter {
    /** Leaves an unreadable batch unchanged, so that the rewrite continues. The search of its output reports the batch. */
    @Override
    public ByteBuffer apply(PartitionKey partition, ByteBuffer batch) {
        return apply(partition.topicId(), partition.partition(), batch);
    }

    private ByteBuffer apply(Uuid topicId, int storedAs, ByteBuffer batch) {
        try {
            return erase(topicId, storedAs, batch).orElse(batch);
        } catch (IOException e) {
            return batch;
        }
    }

    /** Filters consecutive batches. A corrupt batch stays unchanged, because a new checksum would hide the corruption. */
    public byte[] applyToAll(Uuid topicId, int storedAs, byte[] batches) {
        if (erased.endOffset(topicId, storedAs) == 0) {
            return batches;
        }
        ByteBuffer in = ByteBuffer.wrap(batches);
        List<ByteBuffer> parts = new ArrayList<>();
        for (int at = 0; at < batches.length; at += BatchHeader.sizeInBytes(in, at)) {
            ByteBuffer batch = in.slice(at, BatchHeader.sizeInBytes(in, at));
            parts.add(BatchHeader.verifyCrc(batch, 0, batch.limit()) ? apply(topicId, storedAs, batch) : batch);
        }
        ByteBuffer out = ByteBuffer.allocate(
                parts.stream().mapToInt(ByteBuffer::remaining).sum());
        parts.forEach(out::put);
        return out.array();
    }

    /**
     * Returns the batch without its erased records, or empty if it has none.
     *
     * @param batch a verified batch between position and limit; not modified
     * @throws IOException if the records are malformed, or exceed a memory limit
     */
    public Optional<ByteBuffer> erase(Uuid topicId, int storedAs, ByteBuffer batch) throws IOException {
        ErasedRecords.InPartition records = erased.in(topicId, storedAs).orElse(null);
        return records == null ? Optional.empty() : erase(records, batch);
    }

    /** Like {@link #erase(Uuid, int, ByteBuffer)}, for a partition whose erased records are known. */
    public static Optional<ByteBuffer> erase(ErasedRecords.InPartition records, ByteBuffer batch) throws IOException {
        int at = batch.position();
        if (BatchHeader.isControl(batch, at) || BatchHeader.baseOffset(batch, at) >= records.endOffset()) {
            return Optional.empty();
        }

        BitSet kept = new BitSet();
        long maxTimestamp = -1;
        try (RecordInput record = RecordInput.ofStored(batch, at, BufferSupplier.NO_CACHING)) {
            for (int i = 0; record.next(); i++) {
                if (!records.test().isErased(record)) {
                    kept.set(i);
                    maxTimestamp = Math.max(maxTimestamp, record.timestamp());
                }
            }
        } catch (RuntimeException e) {
            throw new IOException("the records are malformed: " + e.getMessage(), e);
        }
        if (kept.cardinality() == BatchHeader.count(batch, at)) {
            return Optional.empty();
        }
        ByteBuffer rest = kept.isEmpty()
                ? PartialBatches.headerOrMarker(batch)
                : PartialBatches.retain(
                        batch, kept, 0, BatchHeader.baseTimestamp(batch, at), maxTimestamp, BufferSupplier.NO_CACHING);
        Invariants.check(
                BatchHeader.baseOffset(rest, rest.position()) == BatchHeader.baseOffset(batch, at)
                        && BatchHeader.lastOffset(rest, rest.position()) == BatchHeader.lastOffset(batch, at),
                "an erasure keeps the offsets of a batch");
        return Optional.of(rest);
    }
}
