package io.braid.broker.mirror.fetch;

import io.braid.broker.shard.replica.CopyPosition;

/**
 * Detects a transaction that the source has ended, but whose marker never arrived. It would block read_committed
 * consumers of the copy forever. Owned by the link's thread.
 */
final class MissingMarker {

    /** The first offset of the suspected transaction, or -1. */
    private long firstOffset = -1;

    private long suspectedMs;
    /** An offset that the marker precedes, or -1. */
    private long bound;

    /** Returns whether the source has ended a transaction that is open in the copy. */
    static boolean isSuspected(CopyPosition copy, long sourceStart, long sourceStable) {
        return copy.openTransactions() > 0
                && copy.firstOpenOffset() >= sourceStart
                && copy.firstOpenOffset() < sourceStable;
    }

    /**
     * Compares the committed copy with the source's offsets. The last stable offset of a response can be newer than its
     * high watermark, so only a later high watermark bounds the marker.
     */
    boolean isCertain(CopyPosition copy, long sourceStart, long sourceStable, long sourceEnd, long nowMs) {
        long open = copy.firstOpenOffset();
        if (!isSuspected(copy, sourceStart, sourceStable)) {
            firstOffset = -1;
        } else if (open != firstOffset) {
            firstOffset = open;
            suspectedMs = nowMs;
            bound = -1;
        } else if (bound < 0 && nowMs - suspectedMs >= PartitionFetcher.CONFIRM_MS) {
            bound = sourceEnd;
        }
        return firstOffset >= 0 && bound >= 0 && copy.endOffset() >= bound;
    }
}
