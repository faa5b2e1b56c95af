package io.braid.broker.cleaner;

import io.braid.broker.config.key.CleanerKeys;
import io.braid.broker.config.value.ConfigValues;
import io.braid.log.compact.CompactionLimits;

/**
 * Settings of the log cleaner.
 *
 * @param backoffMs the pause between two scans of all shards
 * @param bytesPerSecond the limit on reads and writes combined
 */
public record CleanerConfig(boolean enabled, long backoffMs, double bytesPerSecond, CompactionLimits limits) {
    public static CleanerConfig of(ConfigValues values) {
        return new CleanerConfig(
                values.get(CleanerKeys.ENABLE),
                values.get(CleanerKeys.BACKOFF_MS),
                values.get(CleanerKeys.MAX_BYTES_PER_SECOND),
                new CompactionLimits(
                        values.get(CleanerKeys.DEDUPE_BUFFER_BYTES), values.get(CleanerKeys.DEDUPE_LOAD_FACTOR)));
    }
}
