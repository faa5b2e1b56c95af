package io.braid.broker.erase;

/**
 * Decides when an erasure starts. Waiting lets more erasures share a rewrite, and half of the time is left for failures. Pure.
 *
 * @param keptMs the time for which restore points and the delete grace keep a replaced object
 */
public record ErasureSchedule(long keptMs) {
    /** In the worst case, every byte is rewritten once, and searched twice at half the rate. */
    static final int PASSES = 5;

    /** The time for seals, checkpoints and the intervals of the merger and the cleaner. */
    private static final long STEPS_MS = 60_000;

    /** @param rewriteMs the time that rewriting all of the broker's logs would take */
    long startMs(long requestedMs, long deadlineMs, long rewriteMs) {
        long endMs = deadlineMs - keptMs;
        return endMs - Math.max((endMs - requestedMs) / 2, STEPS_MS + PASSES * rewriteMs);
    }
}
