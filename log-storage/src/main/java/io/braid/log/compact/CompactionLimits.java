package io.braid.log.compact;

/**
 * The memory limits of a compaction pass.
 *
 * @param mapBytes the size of the offset map ({@code log.cleaner.dedupe.buffer.size})
 * @param mapLoadFactor the fraction of the map that may be filled ({@code log.cleaner.io.buffer.load.factor})
 */
public record CompactionLimits(long mapBytes, double mapLoadFactor) {
    /** Kafka's defaults. */
    public static final CompactionLimits DEFAULTS = new CompactionLimits(128 << 20, 0.9);
}
