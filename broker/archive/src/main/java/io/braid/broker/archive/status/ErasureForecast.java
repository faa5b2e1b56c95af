package io.braid.broker.archive.status;

import io.braid.broker.operator.ShardStorage;
import io.braid.broker.operator.StorageStatus.Erasure;
import java.util.List;
import java.util.stream.Stream;

/**
 * Computes by when the records that have been deleted so far leave each location. Nothing tracks individual deletions, so
 * the forecast assumes that every unarchived entry and every restore point has deleted records. A pure function.
 */
record ErasureForecast(long eraseAfterMs, long uploadIntervalMs, long backupRetentionMs, long graceMs) {
    /** The longest time between two runs that expire restore points. */
    private static final long MAX_EXPIRY_DELAY_MS = 300_000;

    List<Erasure> of(
            List<ShardStorage> leaders, List<ShardStorage> replicas, long lastBackupMs, long heldUntilMs, long nowMs) {
        long objectsMs = rewrittenMs(leaders, nowMs);
        long uploadedMs = ShardStorage.sum(replicas, ShardStorage::pendingBytes) > 0 ? nowMs + uploadIntervalMs : -1;
        long replicasMs = Math.max(rewrittenMs(replicas, nowMs), after(uploadedMs, eraseAfterMs));
        // A point that is created before the upload or the rewrite still contains the records.
        long retainedMs = after(Math.max(lastBackupMs, Math.max(objectsMs, uploadedMs)), backupRetentionMs);
        long expiredMs =
                after(Math.max(retainedMs, heldUntilMs), Math.min(MAX_EXPIRY_DELAY_MS, backupRetentionMs / 10));
        boolean garbage = objectsMs >= 0 || ShardStorage.sum(leaders, ShardStorage::garbageObjects) > 0;
        return Stream.of(
                        new Erasure("objects", objectsMs, "leaders rewrite the objects that hold deleted records"),
                        new Erasure("replicas", replicasMs, "replicas replace their local copies"),
                        new Erasure(
                                "backups",
                                expiredMs < 0 ? -1 : Math.max(nowMs, expiredMs),
                                heldUntilMs > retainedMs ? "the holds of restore points end" : "restore points expire"),
                        new Erasure(
                                "garbage",
                                garbage ? Math.max(nowMs, expiredMs) + 2 * graceMs : -1,
                                "leaders delete the replaced objects"))
                .filter(step -> step.byMs() >= nowMs)
                .toList();
    }

    private static long rewrittenMs(List<ShardStorage> shards, long nowMs) {
        long dueMs = ShardStorage.max(shards, ShardStorage::rewriteByMs);
        return dueMs <= 0 ? -1 : Math.max(nowMs, dueMs);
    }

    private static long after(long timeMs, long delayMs) {
        return timeMs < 0 ? -1 : timeMs + delayMs;
    }
}
