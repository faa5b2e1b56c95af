package io.braid.broker.replication;

import java.util.random.RandomGenerator;

/** An exponential backoff with an upper limit, and with jitter so that peers do not retry in lockstep. */
final class LeaderBackoff {
    private final long firstMs;
    private final long maxMs;
    private final RandomGenerator random;
    private long nextMs;

    LeaderBackoff(long firstMs, long maxMs, RandomGenerator random) {
        this.firstMs = firstMs;
        this.maxMs = maxMs;
        this.random = random;
        this.nextMs = firstMs;
    }

    /** Returns between half and all of a delay that doubles with each call. */
    long nextMs() {
        long whole = nextMs;
        nextMs = Math.min(maxMs, 2 * nextMs);
        return whole - (long) (random.nextDouble() * whole / 2);
    }

    /** Resets the backoff after a success. */
    void reset() {
        nextMs = firstMs;
    }
}
