package io.braid.broker.shard.replica;

/**
 * Kafka's rules for the sequence numbers of idempotent producers (KIP-98, KIP-360).
 *
 * <p>Stateless. Sequences run from 0 to {@link Integer#MAX_VALUE} and wrap to 0. A batch is in order if its first
 * sequence follows the partition's last sequence from the same producer epoch.
 */
final class SequenceCheck {
    /** The result of checking a batch. */
    enum Verdict {
        /** The batch is next in order, or the first of its epoch. */
        IN_ORDER,
        /** The batch is a duplicate of the last appended one. */
        DUPLICATE_OF_LAST,
        /** The batch does not follow the last one. It is a duplicate if the log contains it, or else out of order. */
        MAYBE_EARLIER,
        OUT_OF_ORDER,
        /** A newer producer epoch has fenced the batch's epoch. */
        FENCED
    }

    private static final int MAX_IN_FLIGHT_RECORDS = 1 << 20;

    private SequenceCheck() {}

    /** Checks a batch from a producer whose last known state is {@code knownEpoch} and {@code lastSequence}. */
    static Verdict check(
            short knownEpoch, int lastSequence, int lastBatchRecords, short epoch, int firstSequence, int records) {
        if (epoch < knownEpoch) {
            return Verdict.FENCED;
        }
        if (epoch > knownEpoch) {
            return firstSequence == 0 ? Verdict.IN_ORDER : Verdict.OUT_OF_ORDER;
        }
        if (firstSequence == next(lastSequence, 1)) {
            return Verdict.IN_ORDER;
        }
        if (next(firstSequence, records - 1) == lastSequence && records == lastBatchRecords) {
            return Verdict.DUPLICATE_OF_LAST;
        }
        return Verdict.MAYBE_EARLIER;
    }

    /** Returns whether {@code sequence} follows {@code other} by no more than a producer can have in flight. */
    static boolean isShortlyAfter(int sequence, int other) {
        int distance = (sequence - other) & Integer.MAX_VALUE;
        return distance > 0 && distance < MAX_IN_FLIGHT_RECORDS;
    }

    /**
     * Returns whether a batch is a recent part of the sequences that the log has appended without a gap.
     *
     * @param oldest see {@link io.braid.log.table.ProducerTable#firstSequence}
     */
    static boolean isWithin(int oldest, int newest, int firstSequence, int lastSequence) {
        return isShortlyAfter(newest, lastSequence)
                && (oldest == 0
                        || ((newest - firstSequence) & Integer.MAX_VALUE) <= ((newest - oldest) & Integer.MAX_VALUE));
    }

    /** Returns the sequence that is {@code by} steps after {@code sequence}. */
    static int next(int sequence, int by) {
        return (int) ((sequence + (long) by) & Integer.MAX_VALUE);
    }
}
