package io.braid.broker.cleaner;

import io.braid.log.compact.CompactionBudget;
import io.braid.protocol.limit.TokenBucket;
import java.io.InterruptedIOException;
import java.util.function.LongSupplier;

/**
 * Throttles compaction passes by pausing them, and aborts them when the cleaner stops. Used by the cleaner thread; any
 * thread may change the rate.
 */
final class CleanerThrottle implements CompactionBudget {
    private static final long MIN_PAUSE_NANOS = 5_000_000;

    private volatile double bytesPerSecond;
    private final LongSupplier nanoTime;
    private final Pause pause;
    private final TokenBucket bucket;

    /** A sleep that ends early when the cleaner stops. */
    interface Pause {
        /** Sleeps, and returns whether the cleaner is stopping. */
        boolean nanos(long nanos) throws InterruptedException;
    }

    CleanerThrottle(double bytesPerSecond, LongSupplier nanoTime, Pause pause) {
        this.bytesPerSecond = bytesPerSecond;
        this.nanoTime = nanoTime;
        this.pause = pause;
        this.bucket = new TokenBucket(bytesPerSecond, 0);
    }

    /** Changes the rate limit. May be called from any thread. */
    void rate(double newBytesPerSecond) {
        bytesPerSecond = newBytesPerSecond;
    }

    @Override
    public void spend(long bytes) throws InterruptedIOException {
        bucket.take((double) bytes, bytesPerSecond, nanoTime.getAsLong());
        try {
            if (!pause.nanos(bucket.debtNs() >= MIN_PAUSE_NANOS ? bucket.debtNs() : 0)) {
                return;
            }
        } catch (InterruptedException e) {
            // End the pass, but leave the interrupt status clear: the pass still has files to clean up.
        }
        throw new InterruptedIOException("the cleaner is stopping");
    }
}
