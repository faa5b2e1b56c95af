package io.braid.broker.mirror.fetch;

/**
 * The resources of all fetchers on a broker, which its links share equally.
 *
 * @param memoryBytes the memory for responses that are being received or appended
 * @param activePartitions the partitions that are in memory and in fetch sessions
 */
public record FetchLimits(long memoryBytes, int activePartitions) {

    public static final long MAX_MEMORY_BYTES = 64 << 20;
    public static final int ACTIVE_PARTITIONS = 20_000;

    /** Returns the limits for a JVM with this much direct memory. */
    public static FetchLimits of(long directMemoryBytes) {
        return new FetchLimits(Math.min(MAX_MEMORY_BYTES, directMemoryBytes / 16), ACTIVE_PARTITIONS);
    }

    FetchLimits sharedBy(int links) {
        return new FetchLimits(memoryBytes / links, Math.max(1, activePartitions / links));
    }
}
