package io.braid.broker.transaction;

import java.util.concurrent.CompletableFuture;

/** Adds participants to transactions. Thread-safe and non-blocking. */
public interface TransactionJoins {
    /**
     * Registers the participant with the coordinator, so that it will be notified of the transaction's outcome. The
     * participant's leader must call this before its first append in a transaction, and so must every new leader.
     * Idempotent.
     *
     * @return a future that completes on any thread within a few seconds, never exceptionally
     */
    CompletableFuture<Joined> join(Join request);
}
