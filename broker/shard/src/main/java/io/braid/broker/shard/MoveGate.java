package io.braid.broker.shard;

import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.apache.kafka.common.protocol.Errors;

/** The restrictions that partition moves place on a shard's transactions. Owned by the shard thread. */
interface MoveGate {
    MoveGate NONE = new MoveGate() {};

    /** Returns whether a producer's markers must wait for the outcome of a move. */
    default boolean isUndecided(long producerId) {
        return false;
    }

    /** Runs one of the callbacks once that outcome is known, or after a timeout. */
    default void deferEnd(long producerId, LongConsumer retry, Consumer<Errors> giveUp, long nowMs) {
        retry.accept(nowMs);
    }

    /** Prepares partitions for a coordinator's markers, and returns the rows that receive one. */
    default int[] prepareMarkers(int[] rows, long nowMs) throws IOException {
        return rows;
    }
}
