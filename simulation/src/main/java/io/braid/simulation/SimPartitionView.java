package io.braid.simulation;

import io.braid.log.read.EpochEnd;
import io.braid.log.read.OffsetAndTimestamp;
import io.braid.log.read.ReadableRecords;
import io.braid.protocol.records.FetchedRecords;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A snapshot of one partition of a simulated shard, as compaction left it. Supports only reads by offset. */
record SimPartitionView(List<LogEntry> batches, long logStartOffset, long nextOffset) implements ReadableRecords {
    /** Older records are read on a background thread, which may be slow. */
    private static final int HOT_OFFSETS = 6;

    static SimPartitionView of(SimStore store, Partition partition, int row) {
        List<LogEntry> batches = new ArrayList<>();
        for (LogEntry entry : store.entries()) {
            if (entry.isBatchOf(partition)) {
                store.disk().compacted().current(entry).ifPresent(batches::add);
            }
        }
        return new SimPartitionView(
                batches,
                store.partitions().logStartOffset(row),
                store.partitions().nextOffset(row));
    }

    @Override
    public boolean hot(long offset) {
        return offset >= nextOffset - HOT_OFFSETS;
    }

    @Override
    public FetchedRecords read(
            long offset, int maxBytes, boolean atLeastOneBatch, long endOffset, ByteBufAllocator alloc) {
        List<FetchedRecords.Part> parts = new ArrayList<>();
        int bytes = 0;
        for (LogEntry batch : batches) {
            if (batch.lastOffset() >= offset && batch.lastOffset() < endOffset) {
                bytes += batch.payload().remaining();
                if (bytes <= maxBytes || (atLeastOneBatch && parts.isEmpty())) {
                    parts.add(new FetchedRecords.Bytes(Unpooled.wrappedBuffer(batch.payload())));
                }
            }
        }
        return FetchedRecords.of(parts);
    }

    @Override
    public boolean hasMoreThan(long sizeBytes, long offset, long endOffset) {
        throw unsupported();
    }

    @Override
    public long endOffsetOf(long sizeBytes, long offset) {
        throw unsupported();
    }

    @Override
    public Optional<OffsetAndTimestamp> offsetForTimestamp(long timestampMs, long endOffset) {
        throw unsupported();
    }

    @Override
    public Optional<OffsetAndTimestamp> maxTimestamp(long endOffset) {
        throw unsupported();
    }

    @Override
    public EpochEnd endOfEpoch(int leaderEpoch) {
        throw unsupported();
    }

    @Override
    public int leaderEpochAt(long offset) {
        throw unsupported();
    }

    private static UnsupportedOperationException unsupported() {
        return new UnsupportedOperationException("simulated queues read only by offset");
    }
}
