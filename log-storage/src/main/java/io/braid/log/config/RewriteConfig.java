package io.braid.log.config;

/**
 * Controls when and how fast sealed segments are rewritten.
 *
 * @param concurrentLogs the number of logs per directory that are rewritten concurrently; 0 disables rewriting
 * @param bytesPerSecond the read rate limit per directory
 * @param minDeadRatio the minimum fraction of a segment's file that a rewrite must free
 * @param maxDeadAgeMs the age of dead bytes at which a segment is rewritten regardless of the ratio
 * @param sortAfterMs the age at which a segment with interleaved partitions is sorted
 * @param mergeSegments the number of adjacent segments that triggers a merge if they fit into one segment
 * @param intervalMs the minimum time between two scans of a log for segments to rewrite
 */
public record RewriteConfig(
        int concurrentLogs,
        long bytesPerSecond,
        double minDeadRatio,
        long maxDeadAgeMs,
        long sortAfterMs,
        int mergeSegments,
        long intervalMs) {
    public RewriteConfig {
        if (concurrentLogs < 0 || bytesPerSecond <= 0 || maxDeadAgeMs <= 0 || sortAfterMs <= 0 || intervalMs <= 0) {
            throw new IllegalArgumentException("rates, ages and intervals must be positive");
        }
        if (!(minDeadRatio > 0 && minDeadRatio <= 1) || mergeSegments < 2) {
            throw new IllegalArgumentException(
                    "minDeadRatio must be above 0 and at most 1, and mergeSegments must be at least 2");
        }
    }

    /** Returns the defaults: one log at a time, 48 MiB per second, once half of a segment is dead. */
    public static RewriteConfig defaults() {
        return new RewriteConfig(1, 48L << 20, 0.5, 7 * 24 * 3600_000L, 24 * 3600_000L, 8, 15_000);
    }
}
