package io.braid.broker.config;

import io.braid.broker.config.key.RemoteStorageKeys;
import io.braid.broker.config.value.ConfigValues;
import java.util.concurrent.TimeUnit;

/** The times for which all restore points, the first of each day, and the first of each week are kept. */
public record PointRetention(long allMs, long dailyMs, long weeklyMs) {
    static PointRetention of(ConfigValues values) {
        return new PointRetention(
                values.get(RemoteStorageKeys.BACKUP_RETENTION_MS),
                TimeUnit.DAYS.toMillis(values.get(RemoteStorageKeys.BACKUP_KEEP_DAILY)),
                TimeUnit.DAYS.toMillis(7L * values.get(RemoteStorageKeys.BACKUP_KEEP_WEEKLY)));
    }

    /** Returns the longest time for which a point without a hold keeps deleted records. */
    public long longestMs() {
        return Math.max(allMs, Math.max(dailyMs, weeklyMs));
    }
}
