package io.braid.broker.mirror.fetch;

import java.util.ArrayDeque;

/**
 * Tracks the latest time at which the source had no record beyond a copy. A copy that lags remembers one high watermark
 * of the source with its time, and takes that time when it reaches the offset. Owned by the link's thread.
 */
final class SyncClock {

    /** The times of the appends in flight, oldest first. */
    private final ArrayDeque<Long> appending = new ArrayDeque<>(2);

    private long fetchedMs;
    private long committedMs;
    private long targetOffset = -1;
    private long targetMs;

    /** Continues from a stored position, after all appends have completed. */
    void onPosition(long storedMs) {
        committedMs = Math.max(committedMs, storedMs);
        fetchedMs = committedMs;
        targetOffset = -1;
    }

    /** Starts the clock of a copy without records, which nothing that the source removed earlier can affect. */
    void onEmpty(long nowMs) {
        advanceTo(nowMs);
    }

    /** Notes the source's high watermark at a time, and the end of the fetched batches. */
    void observe(long endOffset, long highWatermark, long timeMs) {
        if (targetOffset >= 0 && endOffset >= targetOffset) {
            advanceTo(targetMs);
            targetOffset = -1;
        }
        if (endOffset == highWatermark) {
            advanceTo(timeMs);
        } else if (endOffset < highWatermark && targetOffset < 0) {
            targetOffset = highWatermark;
            targetMs = timeMs;
        }
    }

    private void advanceTo(long timeMs) {
        fetchedMs = Math.max(fetchedMs, timeMs);
    }

    void onAppend() {
        appending.add(fetchedMs);
    }

    void onAppended(boolean committed) {
        long timeMs = appending.remove();
        committedMs = committed ? Math.max(committedMs, timeMs) : committedMs;
    }

    /** Notes that every fetched batch is committed. */
    void onSettled() {
        committedMs = fetchedMs;
    }

    int appendsInFlight() {
        return appending.size();
    }

    /** Returns the time for the batches that were fetched. */
    long fetchedMs() {
        return fetchedMs;
    }

    /** Returns the time for the batches that are committed, or 0 if it is unknown. */
    long committedMs() {
        return committedMs;
    }
}
