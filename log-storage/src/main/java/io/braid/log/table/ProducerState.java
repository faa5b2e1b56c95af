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

    @FunctionalInterface
    public interface Visitor {
        void visit(ProducerState state) throws IOException;
    }
}
