package io.braid.broker.shard;

import io.braid.broker.shard.component.ShardContext;
import io.braid.image.CopyKey;
import io.braid.log.SharedLog;
import io.braid.log.entry.EntryRun;
import io.braid.log.read.PartitionView;
import io.braid.log.read.ReadableRecords;
import io.braid.log.remote.NotCachedException;
import io.braid.log.table.PartitionTable;
import io.braid.log.table.StreamState;
import io.braid.log.table.TableSnapshot;
import io.braid.protocol.records.BatchHeader;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** Reads the batches of a partition that moves to another shard or is restored. Stateless. */
public final class MovedBatches {
    private MovedBatches() {}

    /** Implements {@link io.braid.broker.move.MoveHost#read}. No thread waits for an object store. */
    static CompletableFuture<byte[]> read(
            SharedLog log, int row, long from, long end, int maxBytes, ShardContext context) {
        PartitionTable table = log.partitions();
        Uuid topicId = new Uuid(table.topicIdMsb(row), table.topicIdLsb(row));
        int storedAs = table.partition(row);
        // The target may have completed an erasure that the source has not.
        return read(
                log.view(row),
                from,
                end,
                maxBytes,
                context.moveReaders(),
                batches -> context.erasures().eraser().applyToAll(topicId, storedAs, batches));
    }

    private static CompletableFuture<byte[]> read(
            PartitionView view, long from, long end, int maxBytes, Executor readers, UnaryOperator<byte[]> erase) {
        return CompletableFuture.completedFuture(view)
                .thenComposeAsync(
                        ignored -> {
                            try {
                                return CompletableFuture.completedFuture(
                                        erase.apply(readNow(view, view.compactedEnd(), from, end, maxBytes)));
                            } catch (NotCachedException e) {
                                return e.loaded()
                                        .thenCompose(loaded -> read(view, from, end, maxBytes, readers, erase));
                            } catch (IOException e) {
                                return CompletableFuture.failedFuture(e);
                            }
                        },
                        readers);
    }

    /** Returns the state that a copy cannot derive if the partition has deleted batches. Blocks. */
    public static StreamState streamState(TableSnapshot tables, CopyKey key) {
        return tables.stream(key.topicId(), key.storedAs());
    }

    /** Returns a snapshot of a shard's tables, or fails if its log is not open. */
    public static CompletableFuture<TableSnapshot> tables(Shards shards, int shardId) {
        return shards.open()
                .query(shardId, host -> Optional.of(host.log().tableSnapshot()))
                .thenApply(tables -> tables.orElseThrow(Errors.NOT_LEADER_OR_FOLLOWER::exception));
    }

    /** Returns at least one batch, if there is one, in a form that another log can append. Blocks. */
    public static byte[] readNow(ReadableRecords view, long compactedEnd, long from, long end, int maxBytes)
            throws IOException {
        byte[] batches = EntryRun.takeBytes(view.read(from, maxBytes, true, end, PooledByteBufAllocator.DEFAULT))
                .array();
        ByteBuffer bytes = ByteBuffer.wrap(batches);
        for (int at = 0;
                at < batches.length && BatchHeader.lastOffset(bytes, at) < compactedEnd;
                at += BatchHeader.sizeInBytes(bytes, at)) {
            // Compacted records are committed, but below metadata.version 11, compaction has removed their markers.
            if (BatchHeader.isTransactional(bytes, at)
                    && !BatchHeader.isControl(bytes, at)
                    && BatchHeader.verifyCrc(bytes, at, BatchHeader.sizeInBytes(bytes, at))) {
                int attributes = BatchHeader.attributes(bytes, at) & ~BatchHeader.TRANSACTIONAL_FLAG;
                BatchHeader.set(bytes, at, (short) attributes, BatchHeader.maxTimestamp(bytes, at));
            }
        }
        return batches;
    }
}
