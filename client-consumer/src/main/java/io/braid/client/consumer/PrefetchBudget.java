package io.braid.client.consumer;

/**
 * Divides the prefetch memory evenly between received data and in-flight responses. Guarded by the {@link Fetcher}'s
 * lock.
 */
final class PrefetchBudget {
    /** The lower bound on a response's share of the budget, regardless of the number of brokers. */
    static final int MIN_RESPONSE_BYTES = 64 << 10;

    private static final int PARTITIONS_AHEAD = 8;

    private final long bytes;
    private final int fetchMaxBytes;
    private long retained;

    PrefetchBudget(long bytes, int fetchMaxBytes) {
        this.bytes = bytes;
        this.fetchMaxBytes = fetchMaxBytes;
    }

    void add(long received) {
        retained += received;
    }

    void remove(long released) {
        retained -= released;
    }

    long retained() {
        return retained;
    }

    /** Returns whether there is room for another fetch. */
    boolean open() {
        return retained < bytes / 2;
    }

    /** Returns the size limit for one response when fetching from the given number of brokers. */
    int responseBytes(int brokers) {
        long share = bytes / 2 / Math.max(1, brokers);
        return (int) Math.min(fetchMaxBytes, Math.max(share, Math.min(fetchMaxBytes, MIN_RESPONSE_BYTES)));
    }

    /**
     * Returns the number of unread bytes at which a partition is no longer fetched, so that a slow partition cannot
     * starve the others.
     */
    long partitionBytes() {
        return Math.max(1, bytes / PARTITIONS_AHEAD);
    }
}
