package io.braid.broker.erase;

import io.braid.log.merge.MergeBudget;

/**
 * Decides when an erasure starts, and when it needs the full rate. Waiting lets more erasures share a rewrite, a slow start
 * protects the latency of requests, and half of the time is left for failures. Pure.
 *
 * @param keptMs the time for which restore points and the delete grace keep a replaced object
 */
public record ErasureSchedule(long keptMs) {
    /** In the worst case, every byte is rewritten once, and searched twice at half the rate. */
    static final int PASSES = 5;

    /** The time for seals, checkpoints and the intervals of the merger and the cleaner. */
    private static final long STEPS_MS = 60_000;

    /** A shorter wait would gather few other erasures, so the slow start may replace all of it. */
    private static final long SHORT_WAIT_MS = 600_000;

    /** Returns a time that lets a paced erasure finish, but gives up at most half of a long wait. */
    long startMs(long requestedMs, long deadlineMs, long rewriteMs) {
        long fullRateMs = fullRateMs(requestedMs, deadlineMs, rewriteMs);
        long pacedMs = (long) MergeBudget.PACED_SLOWDOWN * PASSES * rewriteMs;
        return fullRateMs - Math.min(pacedMs, Math.max((fullRateMs - requestedMs) / 2, SHORT_WAIT_MS));
    }

    /**
     * Returns the time from which an erasure must not be paced. It meets its deadline even if it starts only then.
     *
     * @param rewriteMs the time that rewriting all of the broker's logs would take
     */
    long fullRateMs(long requestedMs, long deadlineMs, long rewriteMs) {
        long endMs = deadlineMs - keptMs;
        return endMs - Math.max((endMs - requestedMs) / 2, STEPS_MS + PASSES * rewriteMs);
    }
}
