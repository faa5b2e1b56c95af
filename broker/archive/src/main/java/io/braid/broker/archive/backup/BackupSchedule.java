package io.braid.broker.archive.backup;

import io.braid.broker.archive.point.PointId;
import java.util.List;

/** Decides when the next periodic point and the next expiry are due, and records their outcomes. Thread-safe. */
final class BackupSchedule {
    /** The longest wait for the first point, for a retry, and between two expiry runs. */
    private static final long MAX_WAIT_MS = 300_000;

    private final long intervalMs;
    private final long expiryIntervalMs;
    private long createNotBeforeMs;
    private long nextExpiryMs;
    private long newestMs = -1;
    private long failedMs = -1;
    private String createFailure = "";
    private String expiryFailure = "";
    private int points;

    /** Creates a schedule, which has no periodic points if the interval is negative. */
    BackupSchedule(long intervalMs, long retentionMs, long nowMs) {
        this.intervalMs = intervalMs;
        this.expiryIntervalMs = Math.min(MAX_WAIT_MS, retentionMs / 10);
        this.createNotBeforeMs = nowMs + Math.min(MAX_WAIT_MS, intervalMs);
    }

    synchronized boolean isPointDue(long nowMs) {
        return intervalMs >= 0 && nowMs >= createNotBeforeMs && (newestMs < 0 || nowMs >= newestMs + intervalMs);
    }

    synchronized boolean isExpiryDue(long nowMs) {
        return nowMs >= nextExpiryMs;
    }

    synchronized void onCreated(PointId id) {
        newestMs = id.timeMs();
        createFailure = "";
        points++;
    }

    synchronized void onCreateFailed(String reason, long nowMs) {
        createFailure = reason;
        failedMs = nowMs;
        createNotBeforeMs = nowMs + Math.min(MAX_WAIT_MS, intervalMs);
    }

    /** Learns of other brokers' points too. One from a clock that was ahead must not postpone the next point. */
    synchronized void onExpired(List<PointId> remaining, long nowMs) {
        long listedMs = remaining.stream()
                .mapToLong(PointId::timeMs)
                .filter(ms -> ms <= nowMs)
                .max()
                .orElse(-1);
        newestMs = Math.max(Math.min(newestMs, nowMs), listedMs);
        if (newestMs > failedMs) {
            createFailure = "";
        }
        points = remaining.size();
        expiryFailure = "";
        nextExpiryMs = nowMs + expiryIntervalMs;
    }

    synchronized void onExpiryFailed(String reason, long nowMs) {
        expiryFailure = reason;
        failedMs = nowMs;
        nextExpiryMs = nowMs + expiryIntervalMs;
    }

    synchronized BackupStatus status(boolean scheduling) {
        return new BackupStatus(
                scheduling, newestMs, failedMs, createFailure.isEmpty() ? expiryFailure : createFailure, points);
    }
}
