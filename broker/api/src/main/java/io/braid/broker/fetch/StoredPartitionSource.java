package io.braid.broker.fetch;

import io.braid.broker.shard.read.ColdPartitions;
import io.braid.broker.shard.read.PartitionSnapshot;
import io.braid.broker.shard.read.ShardSnapshots;
import io.braid.broker.shard.replica.FetchInterest;
import io.braid.protocol.records.FetchedRecords;
import io.netty.buffer.ByteBufAllocator;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/** Reads a partition of an ordinary topic. The shard's snapshot has all the state, so one instance serves all fetches. */
enum StoredPartitionSource implements FetchSource {
    INSTANCE;

    @Override
    public boolean supportsFollowerReads() {
        return true;
    }

    @Override
    public boolean hasCheapSnapshot() {
        return true;
    }

    @Override
    public void snapshot(
            ShardSnapshots shard,
            FetchPartition p,
            boolean followerRead,
            FetchInterest interest,
            ColdPartitions cold,
            Consumer<PartitionSnapshot> receiver) {
        p.takeVisible(shard, p.currentLeaderEpoch(), followerRead, interest, cold, receiver);
    }

    @Override
    public Errors seek(PartitionSnapshot snapshot, long fetchOffset) {
        return snapshot.check(fetchOffset);
    }

    @Override
    public long endOffset(FetchPartition p) {
        return p.endOffset();
    }

    @Override
    public long highWatermark(FetchPartition p) {
        return p.snapshot().highWatermark();
    }

    @Override
    public long logStartOffset(FetchPartition p) {
        return p.snapshot().logStartOffset();
    }

    @Override
    public long lastStableOffset(FetchPartition p) {
        return p.snapshot().lastStableOffset();
    }

    @Override
    public boolean hasUnscannedEntries() {
        return false;
    }

    @Override
    public boolean hasEntriesToFilter(FetchPartition p) {
        return false;
    }

    @Override
    public FetchedRecords progressBatch(ByteBufAllocator allocator) {
        return FetchedRecords.EMPTY;
    }
}
