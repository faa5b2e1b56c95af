package io.braid.broker.topic;

import io.braid.image.CopyKey;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/** Describes this broker's log directories and their contents. Thread-safe and non-blocking. */
public interface LogDirs {

    /**
     * One entry of {@code log.dirs}.
     *
     * @param path the absolute path
     * @param error {@link Errors#NONE}, or {@link Errors#KAFKA_STORAGE_ERROR} if the directory is offline
     * @param totalBytes the size of the volume, or -1 if unknown
     * @param usableBytes the free space of the volume, or -1 if unknown
     */
    record Directory(String path, Errors error, long totalBytes, long usableBytes) {
        public Directory {
            Objects.requireNonNull(path, "path");
            Objects.requireNonNull(error, "error");
        }
    }

    /**
     * A partition with stored data.
     *
     * @param sizeBytes the size of its batches
     * @param logStartOffset the offset of its first record
     * @param nextOffset the log end offset
     */
    record Stored(CopyKey partition, long sizeBytes, long logStartOffset, long nextOffset) {}

    /** Returns the directories in configuration order; never empty. */
    List<Directory> directories();

    /** Returns the index in {@link #directories} where the shard is stored, or will be once it is written. */
    int directoryOf(int shardId);

    /**
     * Describes the stored partitions of a shard, omitting those that were never written. Completes on any thread.
     *
     * @param wanted partitions of the shard
     */
    CompletableFuture<List<Stored>> stored(int shardId, List<CopyKey> wanted);

    /**
     * Visits all stored partitions of a shard, grouped by topic, on another thread. If the visitor throws an exception,
     * the scan stops and the future fails.
     */
    CompletableFuture<Void> forEachStored(int shardId, Consumer<Stored> visitor);
}
