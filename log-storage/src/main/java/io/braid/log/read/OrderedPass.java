package io.braid.log.read;

import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;

/** The parameters and progress of one {@link LogOrderReader} call. Used by one thread. */
final class OrderedPass {
    private final LogOffsets offsets;
    private final long fromOffset;
    private final long endLsn;
    private final LogOrderReader.Topics topics;
    private final LogOrderReader.Sink sink;
    private long bytesLeft;
    private boolean rejected;
    private final OrderedBatch batch = new OrderedBatch();

    OrderedPass(
            LogOffsets offsets,
            long fromOffset,
            long endLsn,
            long maxBytes,
            LogOrderReader.Topics topics,
            LogOrderReader.Sink sink) {
        this.offsets = offsets;
        this.fromOffset = fromOffset;
        this.endLsn = endLsn;
        this.bytesLeft = maxBytes;
        this.topics = topics;
        this.sink = sink;
    }

    /** Returns the LSN at which the read ends, exclusive. */
    long endLsn() {
        return endLsn;
    }

    long bytesLeft() {
        return bytesLeft;
    }

    boolean canContinue() {
        return bytesLeft > 0 && !rejected;
    }

    boolean wants(long idMsb, long idLsb) {
        return topics.contains(idMsb, idLsb);
    }

    /** Announces the upcoming batches; see {@link LogOrderReader.Topics#expect}. */
    void expect(ExpectedBatches next) {
        topics.expect(next);
    }

    /** Charges scanned bytes against the limit. */
    void onRead(long bytes) {
        bytesLeft -= bytes;
    }

    /**
     * Offers a selected batch at an index of a buffer. Returns false if the sink rejected it, which ends the pass
     * before that batch.
     */
    boolean offer(long lsn, long idMsb, long idLsb, int partition, ByteBuffer bytes, int at, int size)
            throws IOException {
        long offset = offsets.of(lsn);
        long records = BatchHeader.lastOffsetDelta(bytes, at) + 1L;
        if (offset + records > fromOffset && offsets.hasRoom(lsn, records)) {
            batch.set(offset, idMsb, idLsb, partition, bytes, at, size);
            rejected = !sink.take(batch);
        }
        return !rejected;
    }
}
