package io.braid.broker.transaction;

import java.util.concurrent.CompletableFuture;

/** How a participant gets into a transaction. Thread-safe; nothing blocks. */
public interface TransactionJoins {
    /**
     * Has the coordinator remember the participant, so that it will be told of the transaction's end. To be called by the participant's leader
     * before it appends the first thing of a transaction, and again by every new leader; asking twice does no harm.
     *
     * @return completes on any thread, within a few seconds, never with an exception
     */
    CompletableFuture<Joined> join(Join request);
}
