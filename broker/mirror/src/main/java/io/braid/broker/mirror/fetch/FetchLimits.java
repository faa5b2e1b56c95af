package io.braid.broker.mirror.fetch;

import io.braid.protocol.memory.MemoryShare;

/**
 * The resources of all fetchers on a broker, which its links share equally.
 *
 * @param memoryBytes the memory for responses that are being received or appended
 * @param activePartitions the partitions that are in memory and in fetch sessions
 */
public record FetchLimits(long memoryBytes, int activePartitions) {

    public static final int ACTIVE_PARTITIONS = 20_000;

    public static FetchLimits of(long memoryBytes) {
        return new FetchLimits(memoryBytes, ACTIVE_PARTITIONS);
    }

    /** Returns the additional memory for responses that exceed their fetch's size because of one large batch. */
    long largeResponseBytes() {
        return memoryBytes * MemoryShare.MIRROR_FETCHES.size().extraPercent() / 100;
    }

    FetchLimits sharedBy(int links) {
        return new FetchLimits(memoryBytes / links, Math.max(1, activePartitions / links));
    }
}
