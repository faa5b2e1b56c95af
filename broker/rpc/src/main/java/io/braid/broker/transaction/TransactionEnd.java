package io.braid.broker.transaction;

/**
 * A transaction is committed or aborted. Immutable.
 *
 * @param producerEpoch at least that of the transaction's batches; the control batches carry it, and fence what is older
 * @param stamp of the transaction: who has joined a later one since is not meant
 */
public record TransactionEnd(long producerId, short producerEpoch, boolean commit, long stamp) {
    /** For an operator's end, which is meant whatever was joined. */
    public static final long ANY_STAMP = Long.MAX_VALUE;

    private static final int EPOCH_SHIFT = 32;

    /** The stamp of the {@code count}th transaction that a coordinator meets in a leader epoch of its partition. */
    public static long stamp(int coordinatorEpoch, int count) {
        return ((long) coordinatorEpoch << EPOCH_SHIFT) | Integer.toUnsignedLong(count);
    }

    /** Leader epoch of the coordinator's partition, as control records name it. */
    public int coordinatorEpoch() {
        return stamp == ANY_STAMP ? 0 : (int) (stamp >> EPOCH_SHIFT);
    }
}
