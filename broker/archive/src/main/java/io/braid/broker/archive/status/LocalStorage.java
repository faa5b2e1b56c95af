package io.braid.broker.archive.status;

import io.braid.broker.archive.backup.BackupStatus;
import io.braid.broker.archive.fence.FencedStore;
import io.braid.broker.archive.point.Hold;
import io.braid.broker.config.RemoteStorageSettings;
import io.braid.broker.handler.Futures;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.operator.ShardStorage;
import io.braid.broker.operator.StorageAction;
import io.braid.broker.operator.StoreChecks;
import io.braid.broker.peer.StorageReport;
import io.braid.broker.shard.Shards;
import io.braid.log.SharedLog;
import io.braid.log.archive.ArchiveDamage;
import io.braid.log.archive.ArchiveStatus;
import io.braid.log.archive.LogArchive;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.apache.kafka.common.protocol.Errors;

/**
 * Queries the archives of this broker's replicas, without waiting for the store. Thread-safe.
 *
 * @param eraseAfterMs the time after which a leader rewrites an object that has dead bytes
 */
public record LocalStorage(
        int nodeId,
        RemoteStorageSettings settings,
        long eraseAfterMs,
        MetadataSource metadata,
        Shards shards,
        Supplier<BackupStatus> backups,
        Optional<FencedStore> store) {
    private static final long SHARD_TIMEOUT_S = 3;

    private record Replica(ShardStorage storage, ArchiveDamage damage, boolean checking, long pinnedUntilMs) {}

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

    /** Starts an action and returns a report, which omits the replicas that do not respond. */
    public CompletableFuture<StorageReport> report(StorageAction action) {
        if (action == StorageAction.UNKNOWN) {
            return CompletableFuture.failedFuture(Errors.INVALID_REQUEST.exception(StorageAction.UNSUPPORTED));
        }
        List<CompletableFuture<Optional<Replica>>> replicas =
                shards.ids().stream().map(id -> query(id, action)).toList();
        BackupStatus backup = backups.get();
        // Only the scheduling broker learns that a point has expired.
        boolean exists = backup.points() > 0
                && (backup.scheduling()
                        || backup.lastSuccessMs() + settings.backupRetentionMs()
                                > metadata.runtime().wallMs());
        return Futures.all(replicas)
                .thenApply(found -> found.stream().flatMap(Optional::stream).toList())
                .thenApply(all -> new StorageReport(
                        url(),
                        all.stream().map(Replica::storage).toList(),
                        exists ? backup.lastSuccessMs() : -1,
                        backup.scheduling() ? backup.failure() : "",
                        checks(all),
                        heldUntilMs(backup, all)));
    }

    private static long heldUntilMs(BackupStatus backup, List<Replica> replicas) {
        return LongStream.concat(
                        backup.scheduling() ? backup.holds().stream().mapToLong(Hold::untilMs) : LongStream.empty(),
                        replicas.stream().mapToLong(Replica::pinnedUntilMs))
                .max()
                .orElse(-1);
    }

    private CompletableFuture<Optional<Replica>> query(int shardId, StorageAction action) {
        CompletableFuture<Optional<Replica>> result = shards.inspect(shardId, log -> {
            LogArchive archive = log.archive();
            switch (action) {
                case NONE, UNKNOWN -> {}
                case UPLOAD -> archive.uploadNow();
                case ADOPT -> archive.retryNow();
                case LIST -> archive.checkNow(false);
                case VERIFY -> archive.checkNow(true);
                case DISCARD -> archive.discardStranded();
            }
            return new Replica(
                    describe(shardId, log, metadata.runtime().steadyMs()),
                    archive.damage(),
                    archive.isChecking(),
                    archive.pinnedUntilMs());
        });
        return metadata.runtime()
                .completeOnTimeout(result, Optional.empty(), TimeUnit.SECONDS.toMillis(SHARD_TIMEOUT_S));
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

    private StoreChecks checks(List<Replica> replicas) {
        List<Replica> damaged = replicas.stream()
                .filter(one -> one.damage().objects() + one.damage().strandedObjects() > 0
                        && leads(one.storage().shard()))
                .toList();
        return new StoreChecks(
                replicas.stream().anyMatch(Replica::checking),
                store.map(FencedStore::conflict).orElse(""),
                damaged.stream()
                        .map(one -> new StoreChecks.Shard(
                                one.storage().shard(),
                                one.damage().objects(),
                                one.damage().strandedObjects()))
                        .toList(),
                damaged.stream()
                        .flatMap(one -> one.damage().unreadable().stream())
                        .flatMap(range -> named(range).stream())
                        .limit(StoreChecks.MAX_RANGES)
                        .toList());
    }

    /** Returns empty if the topic or that copy of its partition has been deleted. */
    private Optional<StoreChecks.Range> named(ArchiveDamage.Range range) {

        return metadata.image()
                .topic(range.topicId())
                .map(topic -> new StoreChecks.Range(
                        topic.name(),
                        topic.relocations().partitionOf(range.storedAs()),
                        range.firstOffset(),
                        range.lastOffset()))
                .filter(named -> named.partition() >= 0);
    }
}
