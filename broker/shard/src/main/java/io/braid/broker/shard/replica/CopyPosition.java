package io.braid.broker.shard.replica;

import io.braid.log.table.CopyState;

/**
 * The state of a mirrored partition at the end of its leader's log.
 *
 * @param endOffset the offset at which copying continues
 * @param openTransactions the number of transactions without a marker
 * @param firstOpenOffset the first offset of the oldest such transaction, or {@code endOffset} if there is none
 */
public record CopyPosition(
        long logStartOffset, long endOffset, int openTransactions, long firstOpenOffset, CopyState copy) {
    /** The position of a partition that has no stored state. */
    public static final CopyPosition EMPTY = new CopyPosition(0, 0, 0, 0, CopyState.NONE);

    /** Returns whether the partition has batches that are not copies, such as the abort markers of a promotion. */
    public boolean hasOwnBatches() {
        return endOffset > Math.max(logStartOffset, copy.endOffset());
    }
}
