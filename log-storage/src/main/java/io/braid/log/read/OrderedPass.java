package io.braid.log.read;

import io.braid.log.remote.NotCachedException;
import io.braid.log.remote.ObjectFormat;
import io.braid.log.remote.ObjectReader;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;

/** The parameters and progress of one {@link LogOrderReader} call. Used by one thread. */
final class OrderedPass {
    private final LogOffsets offsets;
    private final long fromOffset;
    private final long endLsn;
    private final LogOrderReader.Topics topics;
    private final LogOrderReader.Sink sink;
    private long bytesLeft;
    private boolean rejected;
    private boolean advanced;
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

    boolean wants(long idMsb, long idLsb, int partition) {
        return topics.contains(idMsb, idLsb, partition);
    }

    /** Announces the upcoming batches; see {@link LogOrderReader.Topics#expect}. */
    void expect(ExpectedBatches next) {
        topics.expect(next);
    }

    /** Returns whether the read skips a selected batch instead of downloading it. */
    boolean skipsDownload(ObjectReader reader, LsnWindow window, int i) {
        long offset = offsets.of(window.lsn(i));
        return !reader.isKept(window.position(i), window.endPosition(i))
                && !topics.downloads(offset, offset + window.records(i));
    }

    /** Returns up to about {@code maxBlocks} blocks that hold the selected batches of a window from an index on. */
    BitSet blocks(LsnWindow window, int from, int maxBlocks) {
        BitSet blocks = new BitSet();
        BitSet unwanted = new BitSet();
        for (int i = from, count = 0; i < window.count() && window.lsn(i) < endLsn && count < maxBlocks; i++) {
            int first = blocks.nextClearBit(ObjectFormat.blockOf(window.position(i)));
            int end = ObjectFormat.blockOf(window.endPosition(i) - 1) + 1;
            if (first < end && !unwanted.get(window.owner(i))) {
                if (wants(window.topicIdMsb(i), window.topicIdLsb(i), window.partition(i))) {
                    blocks.set(first, end);
                    count += end - first;
                } else {
                    unwanted.set(window.owner(i));
                }
            }
        }
        return blocks;
    }

    /**
     * Ends the pass before a batch that is being downloaded, or rethrows if the pass has not read a batch yet. The exception
     * would make the caller repeat the skipped batches, and never get past them if they do not fit into the cache together.
     */
    void endBefore(NotCachedException download) throws NotCachedException {
        if (!advanced) {
            throw download;
        }
        bytesLeft = 0;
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
        advanced |= offset + records > fromOffset;
        if (!offsets.hasRoom(lsn, records)) {
            topics.onOmitted(idMsb, idLsb, partition, BatchHeader.lastOffset(bytes, at));
        } else if (offset + records > fromOffset
                && BatchHeader.baseOffset(bytes, at) >= topics.firstOffset(idMsb, idLsb, partition)) {
            batch.set(offset, idMsb, idLsb, partition, bytes, at, size);
            rejected = !sink.take(batch);
        }
        return !rejected;
    }
}
