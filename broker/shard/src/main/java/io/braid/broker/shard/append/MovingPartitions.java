package io.braid.broker.shard.append;

import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.apache.kafka.common.protocol.Errors;

/** Holds the appends and markers of partitions that are moving between shards. Owned by the shard thread. */
public interface MovingPartitions extends AppendStage {
    /** Returns whether a producer's markers must wait for the outcome of a move. */
    boolean isUndecided(long producerId);

    /** Runs one of the callbacks once the producer is no longer {@link #isUndecided}, or after a timeout. */
    void deferEnd(long producerId, LongConsumer retry, Consumer<Errors> giveUp, long nowMs);

    /** Prepares partitions for a coordinator's markers, and returns the rows that receive one. */
    int[] prepareMarkers(int[] rows, long nowMs) throws IOException;
}
