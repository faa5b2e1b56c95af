package io.braid.log.config;

import io.braid.log.remote.RemoteStorage;
import io.braid.log.state.StateBudget;

/**
 * The settings of the logs in a directory.
 *
 * @param segmentBytesMin the size of a shard's first segment; doubles with each segment that fills up
 * @param segmentBytesMax the maximum segment size ({@code log.segment.bytes})
 * @param rollMs the age of a segment's oldest entry at which it is sealed even if it is not full
 *     ({@code log.roll.ms})
 * @param flush when writes are durable enough to acknowledge; the log itself only reports {@code flushedLsn}
 * @param flushBytes the unflushed bytes that trigger a background flush
 * @param flushIntervalMs the age of the oldest unflushed entry that triggers a background flush
 * @param checkpointMinBytes the minimum bytes appended between two checkpoints
 * @param minFreeBytes the free space below which the directory rejects batches; entries that free space are still
 *     accepted
 * @param producerExpiryMs the idle time after which a producer's state is dropped
 *     ({@code producer.id.expiration.ms})
 * @param state the memory budget that all logs of the node share
 * @param formats the formats that the node may write
 * @param rewrite the settings for rewriting segments
 * @param remote the object store that all logs of the node share
 */
public record LogConfig(
        long segmentBytesMin,
        long segmentBytesMax,
        long rollMs,
        FlushMode flush,
        long flushBytes,
        long flushIntervalMs,
        long checkpointMinBytes,
        long minFreeBytes,
        long producerExpiryMs,
        StateBudget state,
        LogFormats formats,
        RewriteConfig rewrite,
        RemoteStorage remote) {

    private static final long MIB = 1 << 20;

    public LogConfig {
        require(segmentBytesMin >= 64 << 10, "segmentBytesMin must be at least 64 KiB");
        require(segmentBytesMax >= segmentBytesMin, "segmentBytesMax must be at least segmentBytesMin");
        require(segmentBytesMax <= 1L << 30, "segmentBytesMax must be at most 1 GiB");
        require(rollMs > 0, "rollMs must be positive");
        require(flushBytes > 0 && flushIntervalMs > 0, "flushBytes and flushIntervalMs must be positive");
        require(checkpointMinBytes > 0, "checkpointMinBytes must be positive");
        require(minFreeBytes >= 0, "minFreeBytes must not be negative");
        require(producerExpiryMs > 0, "producerExpiryMs must be positive");
    }

    /** Returns the node defaults: segments of 1 MiB to 128 MiB, and acknowledgments from the page cache. */
    public static LogConfig defaults() {
        return new LogConfig(
                MIB,
                128 * MIB,
                7 * 24 * 3600_000L,
                FlushMode.REPLICATED,
                16 * MIB,
                5000,
                32 * MIB,
                64 * MIB,
                24 * 3600_000L,
                new StateBudget(256 * MIB),
                LogFormats.newest(),
                RewriteConfig.defaults(),
                RemoteStorage.NONE);
    }

    public LogConfig withSegmentBytes(long min, long max) {
        Copy copy = new Copy();
        copy.segmentBytesMin = min;
        copy.segmentBytesMax = max;
        return copy.build();
    }

    public LogConfig withRollMs(long ms) {
        Copy copy = new Copy();
        copy.rollMs = ms;
        return copy.build();
    }

    /** Returns a copy with a different flush interval and producer expiration time. */
    public LogConfig withTimes(long newFlushIntervalMs, long newProducerExpiryMs) {
        Copy copy = new Copy();
        copy.flushIntervalMs = newFlushIntervalMs;
        copy.producerExpiryMs = newProducerExpiryMs;
        return copy.build();
    }

    public LogConfig withCheckpointMinBytes(long bytes) {
        Copy copy = new Copy();
        copy.checkpointMinBytes = bytes;
        return copy.build();
    }

    public LogConfig withMinFreeBytes(long bytes) {
        Copy copy = new Copy();
        copy.minFreeBytes = bytes;
        return copy.build();
    }

    public LogConfig withRewrite(RewriteConfig when) {
        Copy copy = new Copy();
        copy.rewrite = when;
        return copy.build();
    }

    public LogConfig withState(StateBudget budget, LogFormats allowed) {
        Copy copy = new Copy();
        copy.state = budget;
        copy.formats = allowed;
        return copy.build();
    }

    public LogConfig withRemote(RemoteStorage storage) {
        Copy copy = new Copy();
        copy.remote = storage;
        return copy.build();
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }

    /** The settings that a copy can change, which start with the current values. */
    private final class Copy {
        long segmentBytesMin = segmentBytesMin();
        long segmentBytesMax = segmentBytesMax();
        long rollMs = rollMs();
        long flushIntervalMs = flushIntervalMs();
        long checkpointMinBytes = checkpointMinBytes();
        long minFreeBytes = minFreeBytes();
        long producerExpiryMs = producerExpiryMs();
        StateBudget state = state();
        LogFormats formats = formats();
        RewriteConfig rewrite = rewrite();
        RemoteStorage remote = remote();

        LogConfig build() {
            return new LogConfig(
                    segmentBytesMin,
                    segmentBytesMax,
                    rollMs,
                    flush,
                    flushBytes,
                    flushIntervalMs,
                    checkpointMinBytes,
                    minFreeBytes,
                    producerExpiryMs,
                    state,
                    formats,
                    rewrite,
                    remote);
        }
    }
}
