package io.braid.broker.shard.erasure;

import io.braid.log.disk.CorruptBatchException;
import io.braid.log.entry.EntryRun;
import io.braid.log.erase.BatchEraser;
import io.braid.log.erase.ErasedRecords;
import io.braid.log.read.EpochEnd;
import io.braid.log.read.OffsetAndTimestamp;
import io.braid.log.read.ReadableRecords;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.FetchedRecords;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A partition as it will be once its pending erasures have rewritten it. Used by one reader, from one thread at a time. */
final class UnerasedRecords implements ReadableRecords {
    private final ReadableRecords stored;
    private final ErasedRecords.InPartition erased;
    /** The end of the latest read that was filtered, or -1. */
    private long filteredEnd = -1;

    UnerasedRecords(ReadableRecords stored, ErasedRecords.InPartition erased) {
        this.stored = stored;
        this.erased = erased;
    }

    /** Filtering takes too long for an event loop. */
    @Override
    public boolean hot(long offset) {
        return offset >= erased.endOffset() && stored.hot(offset);
    }

    /** Fails if a batch cannot be filtered, because it may have erased records. */
    @Override
    public FetchedRecords read(
            long offset, int maxBytes, boolean atLeastOneBatch, long endOffset, ByteBufAllocator alloc)
            throws IOException {
        FetchedRecords records = stored.read(offset, maxBytes, atLeastOneBatch, endOffset, alloc);
        filteredEnd = -1;
        if (offset >= erased.endOffset() || records.sizeInBytes() == 0) {
            return records;
        }

        ByteBuffer in = EntryRun.takeBytes(records);
        List<ByteBuffer> batches = new ArrayList<>();
        for (int at = 0; at < in.limit(); at += BatchHeader.sizeInBytes(in, at)) {
            ByteBuffer batch = in.slice(at, BatchHeader.sizeInBytes(in, at));
            filteredEnd = BatchHeader.lastOffset(batch, 0) + 1;
            // A new checksum would hide the corruption.
            if (!BatchHeader.verifyCrc(batch, 0, batch.limit())) {
                throw new CorruptBatchException(BatchHeader.baseOffset(batch, 0), filteredEnd - 1, "wrong checksum");
            }
            batches.add(BatchEraser.erase(erased, batch).orElse(batch));
        }
        ByteBuffer out = ByteBuffer.allocate(
                batches.stream().mapToInt(ByteBuffer::remaining).sum());
        batches.forEach(out::put);
        return FetchedRecords.of(List.of(new FetchedRecords.Bytes(Unpooled.wrappedBuffer(out.array()))));
    }

    /** Applies to the latest {@link #read}, whose size may differ from that of the stored batches. */
    @Override
    public long endOffsetOf(long sizeBytes, long offset) throws IOException {
        return filteredEnd >= 0 ? filteredEnd : stored.endOffsetOf(sizeBytes, offset);
    }

    @Override
    public boolean hasMoreThan(long sizeBytes, long offset, long endOffset) throws IOException {
        return filteredEnd >= 0 ? filteredEnd < endOffset : stored.hasMoreThan(sizeBytes, offset, endOffset);
    }

    @Override
    public long logStartOffset() {
        return stored.logStartOffset();
    }

    @Override
    public long nextOffset() {
        return stored.nextOffset();
    }

    @Override
    public Optional<OffsetAndTimestamp> offsetForTimestamp(long timestampMs, long endOffset) throws IOException {
        return stored.offsetForTimestamp(timestampMs, endOffset);
    }

    @Override
    public Optional<OffsetAndTimestamp> maxTimestamp(long endOffset) throws IOException {
        return stored.maxTimestamp(endOffset);
    }

    @Override
    public EpochEnd endOfEpoch(int leaderEpoch) throws IOException {
        return stored.endOfEpoch(leaderEpoch);
    }

    @Override
    public int leaderEpochAt(long offset) throws IOException {
        return stored.leaderEpochAt(offset);
    }

    @Override
    public long lastGivenUp() {
        return stored.lastGivenUp();
    }
}
