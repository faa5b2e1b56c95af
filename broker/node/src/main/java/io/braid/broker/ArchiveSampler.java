package io.braid.broker;

import static io.braid.broker.operator.ShardStorage.sum;

import io.braid.broker.archive.backup.BackupStatus;
import io.braid.broker.archive.point.Hold;
import io.braid.broker.archive.status.LocalStorage;
import io.braid.broker.component.Component;
import io.braid.broker.handler.Scheduler;
import io.braid.broker.metrics.ArchiveMetrics;
import io.braid.broker.operator.ShardStorage;
import io.braid.broker.operator.StorageAction;
import io.braid.broker.operator.StoreChecks;
import io.braid.broker.peer.StorageReport;
import io.braid.image.RetentionPause;
import io.braid.log.remote.BlockCache;
import io.braid.log.store.MeteredStore;
import io.braid.log.store.StoreOperation;
import java.util.List;

/** Connects the object store, the shards' archives and the backups to the node's metrics. Thread-safe. */
final class ArchiveSampler implements Component {
    private static final long INTERVAL_MS = 2000;

    private final LocalStorage local;
    private final MeteredStore store;
    private final BlockCache cache;
    private final ArchiveMetrics metrics;
    private final long startedMs;

    ArchiveSampler(LocalStorage local, MeteredStore store, BlockCache cache, ArchiveMetrics metrics) {
        this.local = local;
        this.store = store;
        this.cache = cache;
        this.metrics = metrics;
        this.startedMs = local.metadata().runtime().wallMs();
    }

    @Override
    public void monitor(Scheduler scheduler) {
        for (StoreOperation operation : StoreOperation.values()) {
            metrics.watchRequests(
                    operation,
                    () -> store.totals(operation).requests(),
                    () -> store.totals(operation).bytes(),
                    () -> store.totals(operation).errors(),
                    () -> store.totals(operation).nanos());
        }
        metrics.watchCache(cache::sizeBytes, cache::hits, cache::misses);
        metrics.intervals(local.settings().uploadIntervalMs(), local.settings().backupIntervalMs());
        publish(new StorageReport());
        scheduler.every(INTERVAL_MS, () -> {
            var unused = local.report(StorageAction.NONE).thenAccept(this::publish);
        });
    }

    private void publish(StorageReport report) {
        StoreChecks checks = report.checks();
        metrics.checked(
                checks.shards().stream()
                        .mapToLong(StoreChecks.Shard::damagedObjects)
                        .sum(),
                checks.shards().stream()
                        .mapToLong(StoreChecks.Shard::strandedObjects)
                        .sum(),
                !checks.conflict().isEmpty());
        List<ShardStorage> replicas = report.replicas();
        List<ShardStorage> led =
                replicas.stream().filter(one -> local.leads(one.shard())).toList();
        BackupStatus backup = local.backups().get();
        metrics.reportBackups(
                backup.scheduling() && backup.failing(),
                backup.scheduling()
                        ? backup.holds().stream().filter(Hold::isForLoss).count()
                        : 0,
                backup.scheduling() && RetentionPause.coversAny(local.metadata().image()));
        long backupMs = backup.lastSuccessMs() < 0 ? startedMs : backup.lastSuccessMs();
        metrics.report(
                led,
                sum(replicas, ShardStorage::localBytes),
                sum(replicas, one -> one.failure().isEmpty() ? 0 : 1),
                backup.scheduling() ? Math.max(0, local.metadata().runtime().wallMs() - backupMs) : 0);
    }
}
