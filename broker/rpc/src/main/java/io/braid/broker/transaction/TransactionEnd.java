package io.braid.broker.transaction;

/**
 * The outcome of a transaction: commit or abort. Immutable.
 *
 * <p>A stamp is a number that identifies a transaction. The coordinator assigns it, and a producer's later transactions
 * have greater stamps.
 *
 * @param producerEpoch at least the epoch of the transaction's batches; the markers carry it and fence older epochs
 * @param stamp the transaction's stamp; a participant that has since joined a later transaction ignores this
 *     outcome
 */
public record TransactionEnd(long producerId, short producerEpoch, boolean commit, long stamp) {
    /** Matches any transaction. Used when an operator ends a transaction. */
    public static final long ANY_STAMP = Long.MAX_VALUE;

    private static final int EPOCH_SHIFT = 32;

    /**
     * Returns the stamp of the {@code count}th transaction that a coordinator handles in a leader epoch of its
     * partition.
     */
    public static long stamp(int coordinatorEpoch, int count) {
        return ((long) coordinatorEpoch << EPOCH_SHIFT) | Integer.toUnsignedLong(count);
    }

    /** Returns the coordinator epoch for the markers, which is the leader epoch of the coordinator's partition. */
    public int coordinatorEpoch() {
        return stamp == ANY_STAMP ? 0 : (int) (stamp >> EPOCH_SHIFT);
    }
}
