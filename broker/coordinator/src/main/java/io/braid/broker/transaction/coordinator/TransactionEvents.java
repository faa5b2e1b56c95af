package io.braid.broker.transaction.coordinator;

import io.braid.broker.coordinator.CoordinatorEvents;

/** Receives the metrics events of the transaction coordinator. Thread-safe. */
public interface TransactionEvents extends CoordinatorEvents {
    /** Called when a transaction is aborted because it timed out. */
    default void timedOut() {}

    /** Reports the age of the oldest open or completing transaction that this broker coordinates, or 0 if none. */
    default void oldest(long ageMs) {}
}
