package io.braid.log.table;

import java.io.IOException;

/**
 * The state of one producer in one partition.
 *
 * @param lastOffset the last offset of the producer's newest batch
 * @param lastOffsetDelta that batch's delta; its base offset is {@code lastOffset - lastOffsetDelta}
 * @param timestampMs the time used for expiration
 * @param firstSequence see {@link ProducerTable#firstSequence}
 */
public record ProducerState(
        long producerId,
        short epoch,
        int lastSequence,
        long lastOffset,
        int lastOffsetDelta,
        long timestampMs,
        int firstSequence) {

    /** Returns the maximum timestamp of a command's batch, provided that it was less than 24 days old when the log applied it. */
    public long commandTimestampMs() {
        return commandTimestampMs(timestampMs, firstSequence);
    }

    static long commandTimestampMs(long appliedMs, int lowBits) {
        return appliedMs - ((appliedMs - lowBits) & Integer.MAX_VALUE);
    }

    @FunctionalInterface
    public interface Visitor {
        void visit(ProducerState state) throws IOException;
    }
}
