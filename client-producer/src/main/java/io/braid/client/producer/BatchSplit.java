package io.braid.client.producer;

import java.nio.ByteBuffer;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * Splits a batch that the broker rejected as too large. The records keep their sequence numbers, so other batches are
 * unaffected. Stateless; called under the producer's lock.
 */
final class BatchSplit {
    private BatchSplit() {}

    /** The two batches that replace the original. */
    record Halves(Batch first, Batch second) {}

    /**
     * Splits a batch. The halves may exceed the memory limit by the size of the batch until the original is released.
     */
    static Halves halve(Batch batch, BufferPool pool) {
        int firstCount = batch.count / 2;
        Batch first = part(batch, 0);
        Batch second = part(batch, firstCount);
        first.sequence = batch.sequence;
        second.sequence = Sequences.next(batch.sequence, firstCount);
        int index = 0;
        int skip = BatchWriter.HEADER_BYTES;
        Halves halves = new Halves(first, second);
        int capacity = batch.bytes + BatchWriter.HEADER_BYTES + batch.count * 5;
        BufferChunk chunk = pool.chunkBeyondLimit(2 * capacity);
        open(first, chunk, capacity);
        open(second, chunk, capacity);
        for (Run run = batch.first; run != null; run = run.next) {
            ByteBuffer in = run.chunk.view(run.from + skip, run.size() - skip);
            skip = 0;
            while (in.hasRemaining()) {
                copy(in, batch, index, index < firstCount ? first : second, index < firstCount ? 0 : firstCount);
                index++;
            }
        }
        pool.unpin(chunk);
        return halves;
    }

    private static Batch part(Batch whole, int from) {
        Batch part = new Batch(whole.id, whole.partition, whole.createdNs, whole.timestamp(from));
        part.chargedBytes = 0; // the charge is released with the original, so usage is briefly a few bytes too low
        part.identity = whole.identity;
        part.attempts = whole.attempts;
        part.lastError = whole.lastError;
        return part;
    }

    private static void open(Batch batch, BufferChunk chunk, int capacity) {
        Run run = new Run(chunk, chunk.take(capacity), capacity);
        run.end += BatchWriter.HEADER_BYTES;
        batch.first = run;
        batch.last = run;
        batch.bytes = BatchWriter.HEADER_BYTES;
    }

    private static void copy(ByteBuffer in, Batch whole, int index, Batch to, int firstIndex) {
        int body = ByteUtils.readVarint(in);
        int end = in.position() + body;
        in.get(); // attributes
        ByteUtils.readVarlong(in);
        ByteUtils.readVarint(in);
        int restBytes = end - in.position();
        long timestamp = whole.timestamp(index);
        long timestampDelta = timestamp - to.baseTimestamp;
        int offsetDelta = index - firstIndex;
        int newBody = 1 + ByteUtils.sizeOfVarlong(timestampDelta) + ByteUtils.sizeOfVarint(offsetDelta) + restBytes;
        int size = RecordFormat.sizeWithLength(newBody);
        ByteBuffer out = to.first.chunk.view(to.first.end, size);
        ByteUtils.writeVarint(newBody, out);
        out.put((byte) 0);
        ByteUtils.writeVarlong(timestampDelta, out);
        ByteUtils.writeVarint(offsetDelta, out);
        out.put(in.slice(in.position(), restBytes));
        in.position(end);
        to.first.end += size;
        to.added(timestamp, size, whole.listener(index));
    }
}
