package io.braid.broker.fetch;

import io.braid.broker.shard.read.ColdPartitions;
import io.braid.broker.shard.read.PartitionSnapshot;
import io.braid.broker.shard.read.ShardSnapshots;
import io.braid.broker.shard.replica.FetchInterest;
import io.braid.broker.view.ViewReader;
import io.braid.broker.view.ViewedLog;
import io.braid.protocol.records.FetchedRecords;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/** Reads a partition of a view: the entries of one shard whose topics match the view's prefix. Offsets are LSNs. */
record ViewSource(ViewReader reader) implements FetchSource {
    @Override
    public boolean supportsFollowerReads() {
        return false;
    }

    @Override
    public boolean hasCheapSnapshot() {
        return false;
    }

    @Override
    public void snapshot(
            ShardSnapshots shard,
            FetchPartition p,
            boolean followerRead,
            FetchInterest interest,
            ColdPartitions cold,
            Consumer<PartitionSnapshot> receiver) {
        receiver.accept(shard.sharedLog(p.topicId(), p.currentLeaderEpoch(), p.fetchOffset(), reader::at, interest));
    }

    /**
     * Raises a fetch offset that is below the log start offset instead of failing, because most deleted entries were
     * not in the view.
     */
    @Override
    public Errors seek(PartitionSnapshot snapshot, long fetchOffset) {
        reader.seek(fetchOffset, snapshot.leaderEpoch());
        return snapshot.check(fetchOffset >= 0 ? Math.max(fetchOffset, snapshot.logStartOffset()) : fetchOffset);
    }

    /** Lowers the end offset from the shard's high watermark to the view's. */
    @Override
    public long endOffset(FetchPartition p) throws IOException {
        return p.snapshot().view().orElseThrow() instanceof ViewedLog log
                ? log.highWatermark(p.snapshot().highWatermark())
                : p.endOffset();
    }

    /** Never below the fetch offset: a client may be past the view's last record, and lag must not be negative. */
    @Override
    public long highWatermark(FetchPartition p) {
        return Math.min(p.snapshot().highWatermark(), Math.max(p.endOffset(), p.fetchOffset()));
    }

    /** Exceeds the fetch offset to notify the HTTP API of deleted records, as the log start offset of a topic does. */
    @Override
    public long logStartOffset(FetchPartition p) {
        return reader.isOvertaken() ? p.fetchOffset() + 1 : ViewedLog.START_OFFSET;
    }

    @Override
    public long lastStableOffset(FetchPartition p) {
        return reader.isHeld() && p.hasDataToRead() ? reader.stableEnd() : highWatermark(p);
    }

    @Override
    public boolean hasUnscannedEntries() {
        return reader.isUnfinished();
    }

    @Override
    public boolean hasEntriesToFilter(FetchPartition p) {
        return p.error() == Errors.NONE && p.fetchOffset() < p.snapshot().highWatermark();
    }

    @Override
    public FetchedRecords progressBatch(ByteBufAllocator allocator) {
        return reader.skipBatch(allocator);
    }
}
