package io.braid.broker.transaction.coordinator;

import io.braid.broker.coordinator.CoordinatorEvents;

/** Receives the metrics events of the transaction coordinator. Thread-safe. */
public interface TransactionEvents extends CoordinatorEvents {
    /** Called when a transaction is aborted because it timed out. */
    default void timedOut() {}

    /**
     * Reports the age of the oldest transaction that this broker coordinates and that has not completed everywhere, or
     * 0 if there is none.
     */
    default void oldest(long ageMs) {}
}
