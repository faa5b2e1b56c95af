package io.braid.broker.coordinator;

import io.braid.broker.shard.Shards;
import io.braid.broker.shard.append.AppendTask;
import io.braid.broker.shard.read.ColdPartitions;
import io.braid.broker.shard.read.PartitionSnapshot;
import io.braid.broker.shard.replica.PartitionAppend;
import io.braid.image.TopicImage;
import io.braid.log.config.Durability;
import io.braid.log.entry.EntryRun;
import io.braid.log.read.ReadableRecords;
import io.braid.log.remote.NotCachedException;
import io.braid.log.store.StoreException;
import io.braid.protocol.records.BatchHeader;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link CoordinatorLog} backed by this broker's shards. Thread-safe.
 *
 * @param durability returns the topic's current conditions for a write
 * @param readers threads that may block on disk I/O
 */
public record ShardCoordinatorLog(
        Shards shards,
        TopicImage topic,
        int partition,
        Supplier<TopicImage> current,
        Function<TopicImage, Durability> durability,
        Executor readers)
        implements CoordinatorLog {
    private static final Logger LOG = LoggerFactory.getLogger(ShardCoordinatorLog.class);
    private static final int READ_BYTES = 1 << 20;
    private static final long NO_APPEND_TIME = -1;
    /** The time that an append may wait for the in-sync replicas before clients get a retriable error. */
    private static final long COMMIT_TIMEOUT_MS = 10_000;

    private static final long REPLICA_TIMEOUT_MS = 10_000;

    @Override
    public boolean run(LongConsumer task) {
        return shards.run(shardId(), task);
    }

    private int shardId() {
        return topic.shardOf(partition);
    }

    @Override
    public boolean runAfterAppends(LongConsumer task) {
        return shards.runInNextPoll(shardId(), task);
    }

    @Override
    public boolean runHere(LongConsumer task) {
        return shards.runHere(shardId(), task);
    }

    @Override
    public void runUnconditionally(LongConsumer task) {
        shards.runBlocking(shardId(), task);
    }

    @Override
    public void append(ByteBuffer batch, AppendCallback done) {
        int records = BatchHeader.count(batch, batch.position());
        PartitionAppend append =
                new PartitionAppend(topic.id(), partition, batch, durability.apply(current.get()), NO_APPEND_TIME);
        shards.appendInternal(
                shardId(),
                new AppendTask(List.of(append), true, shards.runtime().steadyMs() + COMMIT_TIMEOUT_MS, () -> {
                    boolean appended = append.error() == Errors.NONE;
                    done.done(
                            append.error(),
                            append.baseOffset(),
                            appended ? append.baseOffset() + records : append.baseOffset());
                }));
    }

    @Override
    public void deleteBefore(long offset) {
        shards.moveLogStart(shardId(), topic.id(), partition, offset, (error, logStart) -> {
            if (error != Errors.NONE) {
                LOG.warn(
                        "event=coordinator_log_not_shortened topic={} partition={} error={}",
                        topic.name(),
                        partition,
                        error);
            }
        });
    }

    @Override
    public void read(long fromOffset, Sink sink) {
        PartitionSnapshot[] found = new PartitionSnapshot[1];
        ColdPartitions cold = new ColdPartitions();
        shards.read(
                shardId(),
                (snapshots, removal) ->
                        snapshots.take(topic.id(), partition, -1, false, null, cold, now -> found[0] = now),
                () -> {
                    if (cold.isEmpty()) {
                        begin(found[0], fromOffset, sink);
                        return;
                    }
                    try {
                        readers.execute(() -> {
                            cold.load();
                            begin(found[0], fromOffset, sink);
                        });
                    } catch (RejectedExecutionException e) {
                        cold.discard();
                        sink.failed(Errors.COORDINATOR_NOT_AVAILABLE); // the node is stopping
                    }
                });
    }

    private void begin(PartitionSnapshot snapshot, long fromOffset, Sink sink) {
        if (snapshot == null || snapshot.error() != Errors.NONE) {
            sink.failed(Errors.NOT_COORDINATOR);
        } else if (!snapshot.settled() || snapshot.logEndOffset() > snapshot.highWatermark()) {
            sink.failed(Errors.COORDINATOR_LOAD_IN_PROGRESS); // the previous leader's records are not committed yet
        } else if (snapshot.view().isEmpty()) {
            sink.end(0, 0);
        } else {
            readLater(snapshot.view().get(), fromOffset, sink);
        }
    }

    private void readLater(ReadableRecords view, long fromOffset, Sink sink) {
        try {
            readers.execute(() -> readAll(view, fromOffset, sink));
        } catch (RejectedExecutionException e) {
            sink.failed(Errors.COORDINATOR_NOT_AVAILABLE); // the node is stopping
        }
    }

    private void readAll(ReadableRecords view, long fromOffset, Sink sink) {
        long offset = Math.max(fromOffset, view.logStartOffset());
        try {
            while (offset < view.nextOffset()) {
                ByteBuffer batches = readSome(view, offset, READ_BYTES, view.nextOffset());
                if (!batches.hasRemaining()) {
                    sink.failed(Errors.COORDINATOR_LOAD_IN_PROGRESS); // the snapshot is out of date
                    return;
                }
                offset = endOf(batches);
                if (!sink.batches(batches)) {
                    return;
                }
            }
            sink.end(view.logStartOffset(), view.nextOffset());
        } catch (NotCachedException e) {
            long next = offset;
            var unused = e.loaded().thenRun(() -> readLater(view, next, sink));
        } catch (StoreException e) {
            sink.failed(Errors.COORDINATOR_LOAD_IN_PROGRESS); // the cache logs the cause
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            LOG.error("event=coordinator_log_unreadable offset={}", offset, e);
            sink.failed(Errors.KAFKA_STORAGE_ERROR);
        }
    }

    private static ByteBuffer readSome(ReadableRecords view, long offset, int maxBytes, long endOffset)
            throws IOException {
        return EntryRun.takeBytes(view.read(offset, maxBytes, true, endOffset, PooledByteBufAllocator.DEFAULT));
    }

    private static long endOf(ByteBuffer batches) {
        int last = batches.position();
        int at = last;
        while (at < batches.limit()) {
            last = at;
            at += BatchHeader.sizeInBytes(batches, at);
        }
        return BatchHeader.lastOffset(batches, last) + 1;
    }

    @Override
    public ReplicaRecords replica() throws IOException {
        PartitionSnapshot[] found = new PartitionSnapshot[1];
        ColdPartitions cold = new ColdPartitions();
        CompletableFuture<Void> taken = new CompletableFuture<>();
        shards.readInline(
                shardId(),
                (snapshots, removal) ->
                        snapshots.take(topic.id(), partition, -1, true, null, cold, now -> found[0] = now),
                () -> taken.complete(null));
        try {
            await(taken);
        } catch (IOException e) {
            var unused = taken.thenRun(cold::discard);
            throw e;
        }
        cold.load();
        if (found[0] == null || found[0].error() != Errors.NONE) {
            throw new IOException("the replica is offline or has left this broker");
        }
        PartitionSnapshot snapshot = found[0];
        return new ReplicaRecords(
                snapshot.logStartOffset(),
                snapshot.highWatermark(),
                snapshot.logEndOffset(),
                (offset, maxBytes, endOffset) -> readReplica(snapshot, offset, maxBytes, endOffset));
    }

    private static void await(CompletableFuture<Void> step) throws IOException {
        try {
            step.get(REPLICA_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the read of the replica was interrupted", e);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("the read of the replica did not complete", e);
        }
    }

    private static ByteBuffer readReplica(PartitionSnapshot snapshot, long offset, int maxBytes, long endOffset)
            throws IOException {
        while (offset >= snapshot.logStartOffset() && offset < endOffset) {
            try {
                ByteBuffer batches = readSome(snapshot.view().orElseThrow(), offset, maxBytes, endOffset);
                if (batches.hasRemaining()) {
                    return batches;
                }
                break;
            } catch (NotCachedException e) {
                await(e.loaded());
            }
        }
        throw new IOException("the replica has no readable batch at offset " + offset);
    }
}
