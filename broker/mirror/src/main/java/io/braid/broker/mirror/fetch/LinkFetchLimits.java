package io.braid.broker.mirror.fetch;

import io.braid.protocol.memory.MemoryShare;

/**
 * The resources of all fetchers on a broker, which its links share equally.
 *
 * @param memoryBytes the memory for responses that are being received or appended
 * @param activePartitions the partitions that are in memory and in fetch sessions
 */
public record LinkFetchLimits(long memoryBytes, int activePartitions) {

    public static final int ACTIVE_PARTITIONS = 20_000;

    public static LinkFetchLimits of(long memoryBytes) {
        return new LinkFetchLimits(memoryBytes, ACTIVE_PARTITIONS);
    }

    /** Returns the additional memory for responses that exceed their fetch's size because of one large batch. */
    long largeResponseBytes() {
        return memoryBytes * MemoryShare.MIRROR_FETCHES.size().extraPercent() / 100;
    }

    LinkFetchLimits sharedBy(int links) {
        return new LinkFetchLimits(memoryBytes / links, Math.max(1, activePartitions / links));
    }
}
