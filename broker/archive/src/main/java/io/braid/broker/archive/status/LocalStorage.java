package io.braid.broker.archive.status;

import io.braid.broker.archive.backup.BackupStatus;
import io.braid.broker.config.RemoteStorageSettings;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.operator.ShardStorage;
import io.braid.broker.peer.StorageReport;
import io.braid.broker.shard.Shards;
import io.braid.broker.shard.SteadyClock;
import io.braid.log.SharedLog;
import io.braid.log.archive.ArchiveStatus;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Queries the archives of this broker's replicas, without any request to the store. Thread-safe.
 *
 * @param eraseAfterMs the time after which a leader rewrites an object that has dead bytes
 */
public record LocalStorage(
        int nodeId,
        RemoteStorageSettings settings,
        long eraseAfterMs,
        MetadataSource metadata,
        Shards shards,
        Supplier<BackupStatus> backups) {
    private static final long SHARD_TIMEOUT_S = 3;

    /** Returns the store's URL, or an empty string. */
    String url() {
        return settings.url().map(Object::toString).orElse("");
    }

    /** Returns whether a replica of this broker is its shard's leader. */
    public boolean leads(int shardId) {
        return metadata.image()
                .shard(shardId)
                .filter(shard -> shard.leader() == nodeId)
                .isPresent();
    }

    /** Returns a report, which omits the replicas that do not respond. With {@code upload}, also starts the uploads. */
    public CompletableFuture<StorageReport> report(boolean upload) {
        List<CompletableFuture<Optional<ShardStorage>>> replicas =
                shards.ids().stream().map(id -> query(id, upload)).toList();
        BackupStatus backup = backups.get();
        // Only the scheduling broker learns that a point has expired.
        boolean exists = backup.points() > 0
                && (backup.scheduling()
                        || backup.lastSuccessMs() + settings.backupRetentionMs() > System.currentTimeMillis());
        return CompletableFuture.allOf(replicas.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> new StorageReport(
                        url(),
                        replicas.stream().flatMap(one -> one.join().stream()).toList(),
                        exists ? backup.lastSuccessMs() : -1,
                        backup.scheduling() ? backup.failure() : ""));
    }

    private CompletableFuture<Optional<ShardStorage>> query(int shardId, boolean upload) {
        CompletableFuture<Optional<ShardStorage>> result = new CompletableFuture<>();
        boolean submitted = shards.inspect(shardId, log -> {
            if (upload) {
                log.archive().uploadNow();
            }
            result.complete(Optional.of(describe(shardId, log, SteadyClock.SYSTEM.nowMs())));
        });
        return result.completeOnTimeout(Optional.empty(), submitted ? SHARD_TIMEOUT_S : 0, TimeUnit.SECONDS);
    }

    private ShardStorage describe(int shardId, SharedLog log, long nowMs) {
        ArchiveStatus status = log.archive().status();
        // Until the leader has searched the objects and published the result, any of them may hold deleted records.
        boolean unknown = leads(shardId)
                && status.objects() > 0
                && (!log.archive().isScanned() || (status.deadBytes() > 0 && status.rewriteByMs() < 0));
        long rewriteByMs = unknown ? nowMs + eraseAfterMs : status.rewriteByMs();
        long deadForMs = nowMs - Math.min(nowMs, log.archive().oldestDeadMs());
        return new ShardStorage(
                shardId,
                nodeId,
                status.objects(),
                status.storedBytes(),
                status.dataBytes(),
                status.localBytes(),
                status.pendingBytes(),
                status.pendingSinceMs() < 0 ? 0 : Math.max(0, nowMs - status.pendingSinceMs()),
                status.deadBytes(),
                status.garbageObjects(),
                log.nextLsn(),
                status.archivedLsn(),
                rewriteByMs,
                Math.max(0, deadForMs - eraseAfterMs),
                status.failure() == null ? "" : status.failure());
    }
}
