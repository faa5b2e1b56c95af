package io.braid.client.consumer;

/**
 * The consumer settings that the {@link Fetcher} needs. Immutable.
 *
 * @param copiedBytes responses up to this size are copied, because they arrive in much larger buffers
 * @param fromCommitted whether partitions start at their committed offsets
 * @param preferredForNs how long a preferred read replica is used before the consumer returns to the leader
 */
record FetchSettings(
        int fetchMaxBytes,
        int partitionMaxBytes,
        long prefetchBytes,
        int copiedBytes,
        long retryBackoffNs,
        long retryBackoffMaxNs,
        long preferredForNs,
        boolean fromCommitted,
        boolean readCommitted,
        OffsetReset reset) {}
