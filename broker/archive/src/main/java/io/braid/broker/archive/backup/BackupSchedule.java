package io.braid.broker.archive.backup;

import io.braid.broker.archive.point.PointId;
import io.braid.broker.archive.point.PointIndex;
import java.util.Optional;

/** Decides when the next periodic point and the next expiry are due, and records their outcomes. Thread-safe. */
final class BackupSchedule {
    /** The longest wait for the first point, for a retry, and between two expiry runs. */
    private static final long MAX_WAIT_MS = 300_000;

    /** The shortest time between the expiry runs that elections cause. */
    private static final long MIN_WAIT_MS = 3000;

    private final long intervalMs;
    private final long retentionMs;
    private final long expiryIntervalMs;
    private long createNotBeforeMs;
    private long nextExpiryMs;
    private long newestMs = -1;
    private long failedMs = -1;
    private String createFailure = "";
    private String expiryFailure = "";
    private PointIndex index = PointIndex.EMPTY;
    private long expiredMs;

    /** The sum of the leader epochs at the last comparison of the logs with the newest point. */
    private long comparedEpochs;

    /** Creates a schedule, which has no periodic points if the interval is negative. */
    BackupSchedule(long intervalMs, long retentionMs, long nowMs) {
        this.intervalMs = intervalMs;
        this.retentionMs = retentionMs;
        this.expiryIntervalMs = Math.min(MAX_WAIT_MS, retentionMs / 10);
        this.createNotBeforeMs = nowMs + Math.min(MAX_WAIT_MS, intervalMs);
    }

    synchronized boolean isPointDue(long nowMs) {
        return intervalMs >= 0 && nowMs >= createNotBeforeMs && (newestMs < 0 || nowMs >= newestMs + intervalMs);
    }

    /** An election can lose records, so it causes an early run. */
    synchronized boolean isExpiryDue(long leaderEpochs, long nowMs) {
        return nowMs >= nextExpiryMs
                || (leaderEpochs != comparedEpochs && expiryFailure.isEmpty() && nowMs >= expiredMs + MIN_WAIT_MS);
    }

    synchronized void onCompared(long leaderEpochs) {
        comparedEpochs = leaderEpochs;
    }

    /** Skips the wait after the start if there is no point yet. */
    synchronized void hastenFirstPoint() {
        if (newestMs < 0 && failedMs < 0) {
            createNotBeforeMs = 0;
        }
    }

    synchronized void onCreated(PointId id) {
        newestMs = id.timeMs();
        createFailure = "";
    }

    synchronized void onCreateFailed(String reason, long nowMs) {
        createFailure = reason;
        failedMs = nowMs;
        createNotBeforeMs = nowMs + Math.min(MAX_WAIT_MS, intervalMs);
    }

    /** Learns of other brokers' points too. One from a clock that was ahead must not postpone the next point. */
    synchronized void onListed(PointIndex listed, long nowMs) {
        long listedMs = listed.points().stream()
                .mapToLong(PointId::timeMs)
                .filter(ms -> ms <= nowMs)
                .max()
                .orElse(-1);
        boolean lost =
                nowMs - newestMs <= retentionMs && listed.points().stream().noneMatch(id -> id.timeMs() >= newestMs);
        newestMs = lost ? listedMs : Math.max(Math.min(newestMs, nowMs), listedMs);
        if (newestMs > failedMs) {
            createFailure = "";
        }
        index = listed;
    }

    synchronized void onExpired(long nowMs) {
        expiredMs = nowMs;
        expiryFailure = "";
        nextExpiryMs = nowMs + expiryIntervalMs;
    }

    synchronized void onExpiryFailed(String reason, long nowMs) {
        expiryFailure = reason;
        failedMs = nowMs;
        nextExpiryMs = nowMs + expiryIntervalMs;
    }

    synchronized BackupStatus status(boolean scheduling) {
        String failure = !createFailure.isEmpty()
                ? createFailure
                : index.newest().stream()
                        .filter(id -> index.has(id.damagedKey()))
                        .map(id -> "the newest restore point is damaged; run braid backup verify")
                        .findFirst()
                        .or(this::damagedHold)
                        .or(this::damagedOlderPoint)
                        .orElse("");
        return new BackupStatus(
                scheduling,
                newestMs,
                failedMs,
                failure.isEmpty() ? expiryFailure : failure,
                index.points().size(),
                !failure.isEmpty(),
                index.holds());
    }

    private Optional<String> damagedHold() {
        return index.holds().stream()
                .filter(hold -> index.has(hold.point().damagedKey()))
                .map(hold -> "a held restore point is damaged; run braid backup verify " + hold.name())
                .findFirst();
    }

    private Optional<String> damagedOlderPoint() {
        return index.points().stream()
                .filter(id -> index.has(id.damagedKey()))
                .map(id -> "an older restore point is damaged; run braid backup verify " + id.name())
                .findFirst();
    }
}
