package io.braid.broker.metrics;

import static io.braid.broker.operator.ShardStorage.max;
import static io.braid.broker.operator.ShardStorage.sum;

import io.braid.broker.operator.ShardStorage;
import io.braid.log.store.StoreOperation;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/** Metrics for the object store, the archives and backups. A broker without a store has none of them. Thread-safe. */
public final class ArchiveMetrics {

    private final Meters meters;
    private final Map<Metric, Long> values = new ConcurrentHashMap<>();

    ArchiveMetrics(Meters meters) {
        this.meters = meters;
    }

    public void watchRequests(
            StoreOperation operation,
            LongSupplier requests,
            LongSupplier bytes,
            LongSupplier errors,
            LongSupplier nanos) {
        String tag = operation.name().toLowerCase(Locale.ROOT);
        meters.counter(Metric.ARCHIVE_REQUESTS, requests::getAsLong, tag);
        meters.counter(Metric.ARCHIVE_REQUEST_BYTES, bytes::getAsLong, tag);
        meters.counter(Metric.ARCHIVE_REQUEST_ERRORS, errors::getAsLong, tag);
        meters.counter(Metric.ARCHIVE_REQUEST_SECONDS, () -> nanos.getAsLong() / 1e9, tag);
    }

    public void watchCache(LongSupplier bytes, LongSupplier hits, LongSupplier misses) {
        meters.gauge(Metric.ARCHIVE_CACHE_BYTES, bytes);
        meters.counter(Metric.ARCHIVE_CACHE_HITS, hits::getAsLong);
        meters.counter(Metric.ARCHIVE_CACHE_MISSES, misses::getAsLong);
    }

    /** Publishes the settings with which the alert rules compare. */
    public void intervals(long uploadMs, long backupMs) {
        set(Metric.ARCHIVE_UPLOAD_INTERVAL_SECONDS, uploadMs / 1000);
        set(Metric.BACKUP_INTERVAL_SECONDS, (backupMs + 999) / 1000);
    }

    /** Publishes the totals of the shards that this broker leads, and of all its replicas. */
    public void report(List<ShardStorage> led, long localBytes, long failingReplicas, long backupAgeMs) {
        set(Metric.ARCHIVE_OBJECTS, sum(led, ShardStorage::objects));
        set(Metric.ARCHIVE_STORED_BYTES, sum(led, ShardStorage::storedBytes));
        set(Metric.ARCHIVE_DATA_BYTES, sum(led, ShardStorage::dataBytes));
        set(Metric.ARCHIVE_PENDING_BYTES, sum(led, ShardStorage::pendingBytes));
        set(Metric.ARCHIVE_DEAD_BYTES, sum(led, ShardStorage::deadBytes));
        set(Metric.ARCHIVE_GARBAGE_OBJECTS, sum(led, ShardStorage::garbageObjects));
        set(Metric.ARCHIVE_UPLOAD_LAG_SECONDS, max(led, ShardStorage::uploadLagMs) / 1000);
        set(Metric.ARCHIVE_REWRITE_OVERDUE_SECONDS, max(led, ShardStorage::overdueMs) / 1000);
        set(Metric.ARCHIVE_LOCAL_BYTES, localBytes);
        set(Metric.ARCHIVE_FAILING_REPLICAS, failingReplicas);
        set(Metric.BACKUP_AGE_SECONDS, backupAgeMs / 1000);
    }

    public void reportBackups(boolean failing, long lossHolds, boolean retentionPaused) {
        set(Metric.BACKUP_FAILING, failing ? 1 : 0);
        set(Metric.BACKUP_LOSS_HOLDS, lossHolds);
        set(Metric.RETENTION_PAUSED, retentionPaused ? 1 : 0);
    }

    public void checked(long damagedObjects, long strandedObjects, boolean fenced) {
        set(Metric.ARCHIVE_DAMAGED_OBJECTS, damagedObjects);
        set(Metric.ARCHIVE_STRANDED_OBJECTS, strandedObjects);
        set(Metric.ARCHIVE_FENCED, fenced ? 1 : 0);
    }

    private void set(Metric metric, long value) {
        if (values.put(metric, value) == null) {
            meters.gauge(metric, () -> values.get(metric));
        }
    }
}
