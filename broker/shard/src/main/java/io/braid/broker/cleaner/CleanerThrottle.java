package io.braid.broker.cleaner;

import io.braid.log.compact.CompactionBudget;
import java.io.InterruptedIOException;
import java.util.function.LongSupplier;

/**
 * Throttles compaction passes by pausing them, and aborts them when the cleaner stops. Used by the cleaner thread; any
 * thread may change the rate.
 */
final class CleanerThrottle implements CompactionBudget {
    private static final long MIN_PAUSE_NANOS = 5_000_000;
    private static final double NANOS_PER_SECOND = 1e9;

    private volatile double bytesPerSecond;
    private final LongSupplier nanoTime;
    private final Pause pause;
    /** The time at which the bytes spent so far are within the rate limit. */
    private long paidNanos;

    /** A sleep that ends early when the cleaner stops. */
    interface Pause {
        /** Sleeps, and returns whether the cleaner is stopping. */
        boolean nanos(long nanos) throws InterruptedException;
    }

    CleanerThrottle(double bytesPerSecond, LongSupplier nanoTime, Pause pause) {
        this.bytesPerSecond = bytesPerSecond;
        this.nanoTime = nanoTime;
        this.pause = pause;
        this.paidNanos = nanoTime.getAsLong();
    }

    /** Changes the rate limit. May be called from any thread. */
    void rate(double newBytesPerSecond) {
        bytesPerSecond = newBytesPerSecond;
    }

    @Override
    public void spend(long bytes) throws InterruptedIOException {
        long now = nanoTime.getAsLong();
        paidNanos = Math.max(paidNanos, now) + (long) (bytes / bytesPerSecond * NANOS_PER_SECOND);
        try {
            if (!pause.nanos(paidNanos - now >= MIN_PAUSE_NANOS ? paidNanos - now : 0)) {
                return;
            }
        } catch (InterruptedException e) {
            // End the pass, but leave the interrupt status clear: the pass still has files to clean up.
        }
        throw new InterruptedIOException("the cleaner is stopping");
    }
}
