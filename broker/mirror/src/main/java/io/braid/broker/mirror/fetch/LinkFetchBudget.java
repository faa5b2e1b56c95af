package io.braid.broker.mirror.fetch;

/**
 * Paces a link's fetches on one broker by its memory and its rate limit. Half of the memory is for responses in flight,
 * and half for responses that wait for their commit. Pure; owned by the link's thread.
 */
final class LinkFetchBudget {

    /** Keeps a response below 4 MiB, the size up to which its buffer comes from the pool. */
    private static final int MAX_FETCH_BYTES = (4 << 20) - (256 << 10);

    private static final int MIN_FETCH_BYTES = 16 << 10;
    private static final long BURST_MS = 250;

    private long memoryBytes;
    private long bytesPerSecond;
    private long heldBytes;
    /** The time at which the rate has paid for all received bytes. */
    private double paidMs;

    /** @param rate the bytes per second, or 0 for no limit */
    void limit(long memory, long rate) {
        memoryBytes = memory;
        paidMs = rate == bytesPerSecond ? paidMs : 0;
        bytesPerSecond = rate;
    }

    /** Returns the size of one fetch while the link has this many connections. */
    int fetchBytes(int connections) {
        long total = Math.min(memoryBytes / 2, bytesPerSecond > 0 ? bytesPerSecond / 4 : Long.MAX_VALUE);
        return (int) Math.max(MIN_FETCH_BYTES, Math.min(MAX_FETCH_BYTES, total / Math.max(1, connections)));
    }

    boolean hasMemory() {
        return heldBytes <= memoryBytes / 2;
    }

    /** Returns the time until the rate allows another fetch. */
    long delayMs(long nowMs) {
        return (long) Math.max(0, paidMs - nowMs);
    }

    void onReceived(long bytes, long nowMs) {
        heldBytes += bytes;
        if (bytesPerSecond > 0) {
            paidMs = Math.max(paidMs, (double) (nowMs - BURST_MS)) + bytes * 1000.0 / bytesPerSecond;
        }
    }

    void onReleased(long bytes) {
        heldBytes -= bytes;
    }
}
