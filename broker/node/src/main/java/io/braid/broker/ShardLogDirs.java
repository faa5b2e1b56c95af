package io.braid.broker;

import io.braid.broker.shard.PartitionReads;
import io.braid.broker.shard.Shards;
import io.braid.broker.shard.directory.LogDirectories;
import io.braid.broker.topic.LogDirs;
import io.braid.image.CopyKey;
import io.braid.log.SharedLog;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.read.PartitionView;
import io.braid.log.table.TableReader;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.protocol.Errors;

/** Describes this broker's log directories and partition sizes for DescribeLogDirs. Thread-safe. */
final class ShardLogDirs implements LogDirs {
    private final LogDirectories directories;
    private final Shards shards;
    private final Executor readers;

    /** @param readers threads that may block on disk I/O */
    ShardLogDirs(LogDirectories directories, Shards shards, Executor readers) {
        this.readers = readers;
        this.directories = directories;
        this.shards = shards;
    }

    @Override
    public List<Directory> directories() {
        return directories.paths().stream().map(this::describe).toList();
    }

    private Directory describe(Path path) {
        String absolute = path.toAbsolutePath().normalize().toString();
        if (directories.failed(path)) {
            return new Directory(absolute, Errors.KAFKA_STORAGE_ERROR, -1, -1);
        }
        try {
            FileStore store = Files.getFileStore(path);
            return new Directory(absolute, Errors.NONE, store.getTotalSpace(), store.getUsableSpace());
        } catch (IOException e) {
            return new Directory(absolute, Errors.KAFKA_STORAGE_ERROR, -1, -1);
        }
    }

    @Override
    public int directoryOf(int shardId) {
        return directories.indexOf(shardId);
    }

    @Override
    public CompletableFuture<List<Stored>> stored(int shardId, List<CopyKey> wanted) {
        List<Stored> found = new ArrayList<>();
        PartitionReads<CopyKey> reads = new PartitionReads<>();
        wanted.forEach(partition -> reads.add(shardId, partition));
        CompletableFuture<Void> captured = reads.capture(
                shards,
                (snapshots, p, cold) -> snapshots.take(p.topicId(), p.storedAs(), -1, true, null, cold, snapshot -> {
                    if (snapshot.view().orElse(null) instanceof PartitionView view) {
                        found.add(new Stored(p, view.sizeBytes(), view.logStartOffset(), view.nextOffset()));
                    }
                }));
        return captured.thenRunAsync(reads::loadCold, readers).thenApply(done -> found);
    }

    @Override
    public CompletableFuture<Void> forEachStored(int shardId, Consumer<Stored> visitor) {
        return shards.inspect(shardId, log -> open(log).thenAcceptAsync(table -> forEach(table, visitor), readers))
                .thenCompose(visit -> visit.orElse(CompletableFuture.completedFuture(null)));
    }

    private static CompletableFuture<TableReader> open(SharedLog log) {
        try {
            return CompletableFuture.completedFuture(log.tableSnapshot().reader());
        } catch (SegmentDeletedException | RuntimeException e) {
            return CompletableFuture.failedFuture(new KafkaStorageException(e));
        }
    }

    private static void forEach(TableReader table, Consumer<Stored> visitor) {
        try (table) {
            table.forEach(state -> {
                CopyKey partition = new CopyKey(state.topicId(), state.partition());
                visitor.accept(new Stored(partition, state.sizeBytes(), state.logStartOffset(), state.nextOffset()));
                return true;
            });
        } catch (IOException e) {
            throw new KafkaStorageException(e);
        }
    }
}
