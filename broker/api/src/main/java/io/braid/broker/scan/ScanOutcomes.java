package io.braid.broker.scan;

import io.braid.broker.shard.PartitionReads;
import io.braid.broker.shard.ShardAccess;
import io.braid.broker.shard.read.ColdPartitions;
import io.braid.broker.shard.read.PartitionSnapshot;
import io.braid.broker.shard.read.ShardSnapshots;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.CommandId;
import io.braid.protocol.scan.ScannedBatches;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.agrona.collections.Int2ObjectHashMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Marks the aborted and unstable batches of a pass, from snapshots of their partitions that are taken after the read.
 * A later snapshot is valid, because the outcome of a transaction never changes. Used by one thread at a time, except
 * that each shard completes its own queries.
 *
 * <p>With read_uncommitted, only atomic appends matter. Such a client skips nothing itself, so it receives a rejected one as an empty batch.
 */
final class ScanOutcomes {
    private static final class Query {
        final LogScan scan;
        final int partition;
        boolean transactional;

        /** Whether the batches need no snapshot: no transaction has written them, and none is open. */
        boolean readable;

        PartitionSnapshot snapshot;

        Query(LogScan scan, int partition) {
            this.scan = scan;
            this.partition = partition;
        }

        Errors error() {
            if (snapshot == null) {
                return readable ? Errors.NONE : Errors.NOT_LEADER_OR_FOLLOWER;
            }
            return snapshot.leaderEpoch() == scan.committed().leaderEpoch()
                    ? snapshot.error()
                    : Errors.NOT_LEADER_OR_FOLLOWER;
        }
    }

    /** The calling thread takes up to this many snapshots itself if their shard threads are idle. */
    private static final int FEW_PARTITIONS = 128;

    private final Map<LogScan, Int2ObjectHashMap<Query>> queries = new LinkedHashMap<>();
    private final PartitionReads<Query> reads = new PartitionReads<>();
    private final boolean committed;
    private int count;

    ScanOutcomes(List<LogScan> scans, boolean committed) {
        this.committed = committed;
        for (LogScan scan : scans) {
            if (!scan.committed().log().decided() && scan.sizeInBytes() > 0) {
                add(scan);
            }
        }
    }

    private void add(LogScan scan) {
        Int2ObjectHashMap<Query> partitions = new Int2ObjectHashMap<>();
        scan.batches().forEach((partition, kind, firstOffset, batch) -> {
            if (!committed && !isAbortable(batch)) {
                return;
            }
            Query query = partitions.get(partition);
            if (query == null) {
                query = new Query(scan, partition);
                partitions.put(partition, query);
                reads.add(scan.committed().log().shardId(), query);
                count++;
            }
            query.transactional |= isAbortable(batch);
        });
        if (!partitions.isEmpty()) {
            queries.put(scan, partitions);
        }
    }

    private boolean isAbortable(ByteBuffer batch) {
        return BatchHeader.isTransactional(batch, 0)
                && !BatchHeader.isControl(batch, 0)
                && (committed || CommandId.isCommand(BatchHeader.producerId(batch, 0)));
    }

    boolean isEmpty() {
        return count == 0;
    }

    /** Takes the snapshots. {@code onDone} runs on any thread, and must lead to a call of {@link #apply}. */
    void query(ShardAccess shards, Runnable onDone) {
        reads.start(shards, count <= FEW_PARTITIONS, ScanOutcomes::capture, onDone);
    }

    private static void capture(ShardSnapshots shard, Query query, ColdPartitions cold) {
        Uuid topicId = query.scan.topicId(query.partition);
        int storedAs = query.scan.storedAs(query.partition);
        query.readable = !query.transactional && !shard.isCached(topicId, storedAs);
        if (!query.readable) {
            shard.takeCopy(topicId, storedAs, cold, now -> query.snapshot = now);
        }
    }

    /** Returns whether {@link #apply} blocks, or takes too long for an event loop. */
    boolean needsReader() {
        return count > FEW_PARTITIONS || reads.hasCold();
    }

    void apply() {
        reads.loadCold();
        queries.forEach(this::mark);
    }

    private void mark(LogScan scan, Int2ObjectHashMap<Query> partitions) {
        for (Query query : partitions.values()) {
            if (query.error() != Errors.NONE) {
                scan.discard(query.error());
                return;
            }
        }
        try {
            // The batches may include aborted ones that a later compaction has removed and forgotten.
            scan.committed().log().entries().checkNotCompacted();
        } catch (SegmentDeletedException e) {
            scan.discard(Errors.NONE);
            return;
        }
        ScannedBatches.Builder marked = new ScannedBatches.Builder();
        scan.batches().forEach((partition, kind, firstOffset, batch) -> {
            Query query = partitions.get(partition);
            PartitionSnapshot now = query == null ? null : query.snapshot;
            if (now == null) {
                marked.add(partition, kind, firstOffset, batch, 0);
            } else if (BatchHeader.lastOffset(batch, 0) >= now.logStartOffset()) {
                ScannedBatches.Kind outcome = kindOf(batch, now);
                if (outcome == ScannedBatches.Kind.ABORTED && !committed) {
                    marked.add(partition, kind, now.logStartOffset(), withoutRecords(batch), 0);
                } else {
                    marked.add(partition, outcome, now.logStartOffset(), batch, 0);
                }
            }
        });
        scan.replaceBatches(marked.build());
    }

    private static ByteBuffer withoutRecords(ByteBuffer batch) {
        ByteBuffer empty = ByteBuffer.allocate(BatchHeader.SIZE).put(0, batch, 0, BatchHeader.SIZE);
        BatchHeader.setUncompressed(empty, 0, 0, BatchHeader.SIZE);
        return empty;
    }

    private ScannedBatches.Kind kindOf(ByteBuffer batch, PartitionSnapshot partition) {
        if (BatchHeader.lastOffset(batch, 0) >= partition.endOffset(committed)) {
            return ScannedBatches.Kind.UNSTABLE;
        }
        return isAbortable(batch)
                        && partition
                                .aborted()
                                .contains(BatchHeader.producerId(batch, 0), BatchHeader.baseOffset(batch, 0))
                ? ScannedBatches.Kind.ABORTED
                : ScannedBatches.Kind.READABLE;
    }
}
