package io.braid.broker.archive.online;

import io.braid.broker.archive.backup.Backups;
import io.braid.broker.archive.point.Hold;
import io.braid.broker.archive.point.Holds;
import io.braid.broker.archive.point.PointId;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.TopicSettingsCache;
import io.braid.broker.handler.CommandItems;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.shard.directory.LogDirectories;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.image.ClusterImage;
import io.braid.image.Restore;
import io.braid.log.disk.DiskDriver;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import io.braid.protocol.memory.HeapLoan;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;

/**
 * The parts of a broker that restores use.
 *
 * @param reservedBytes the disk space that downloads must leave free
 * @param offsetHeap the memory for the group offsets of the one restore that runs at a time
 */
public record RestoreNode(
        NodeConfig config,
        NodeRuntime runtime,
        DiskDriver disk,
        Optional<ObjectStore> store,
        MetadataSource metadata,
        TopicSettingsCache settings,
        LogDirectories logs,
        long reservedBytes,
        HeapLoan offsetHeap,
        Backups backups) {
    static final String SCRATCH_DIRECTORY = "restore-scratch";

    /** Outlasts an outage, and ends a hold that a crash or a copy of the store has left behind. */
    private static final Duration HOLD_TIME = Duration.ofDays(7);

    /** Outlasts the command that stores a restore. If the start fails, nothing may be left to release the hold. */
    private static final Duration START_HOLD_TIME = Duration.ofMinutes(1);

    int id() {
        return config.node().nodeId();
    }

    ClusterImage image() {
        return metadata.image();
    }

    Path scratch() throws IOException {
        return logs.paths().stream()
                .filter(path -> !logs.failed(path))
                .findFirst()
                .orElseThrow(() -> new IOException("all log directories of broker " + id() + " have failed"))
                .resolve(SCRATCH_DIRECTORY);
    }

    /** Adds or renews the hold that keeps the point from expiring. Blocks. */
    void hold(Restore restore) throws IOException {
        hold(restore, HOLD_TIME);
    }

    /** Holds the point of a restore that is not stored yet, until its first attempt renews the hold. Blocks. */
    void holdForStart(Restore restore) throws IOException {
        hold(restore, START_HOLD_TIME);
    }

    private void hold(Restore restore, Duration time) throws IOException {
        PointId point = new PointId(image().clusterId(), restore.point());
        holds().hold(point, Hold.nameOf(restore), runtime.wallMs() + time.toMillis());
    }

    void release(Restore restore) throws IOException {
        holds().release(Hold.nameOf(restore));
    }

    /** Like {@link #release}, but returns a warning if the store is unavailable, or else "". */
    String tryRelease(Restore restore) throws IOException {
        try {
            release(restore);
            return "";
        } catch (StoreException e) {
            return "the store is unavailable, so the hold " + Hold.nameOf(restore)
                    + " ends only after it has recovered";
        }
    }

    private Holds holds() {
        return new Holds(store.orElseThrow(), image().clusterId());
    }

    /** Applies a command, or throws an {@link ApiException}. Ignores items whose topics were deleted meanwhile. Blocks. */
    void submit(Command command) throws IOException {
        CommandResult result = await(metadata.submit(command));
        for (CommandResult.Item item : CommandItems.of(result, 1)) {
            if (!item.ok()
                    && item.error() != Errors.UNKNOWN_TOPIC_ID
                    && item.error() != Errors.UNKNOWN_TOPIC_OR_PARTITION) {
                throw CommandItems.errorOf(item).exception();
            }
        }
    }

    static <T> T await(CompletableFuture<T> future) throws IOException {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw new IOException(reason(e.getCause()), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the broker is stopping", e);
        }
    }

    static String reason(Throwable failure) {
        if (failure instanceof CompletionException || failure instanceof UncheckedIOException) {
            return reason(failure.getCause());
        }
        boolean explained = failure instanceof IOException || failure instanceof ApiException;
        return explained && failure.getMessage() != null ? failure.getMessage() : failure.toString();
    }
}
