package io.braid.broker.transaction.coordinator;

import io.braid.broker.coordinator.CoordinatorEvents;

/** Told of what is measured of transactions. Thread-safe. */
public interface TransactionEvents extends CoordinatorEvents {
    /** A transaction was aborted because it was open for longer than its time-out. */
    default void timedOut() {}

    /** How old the oldest transaction is that this broker coordinates, from its first record to its end everywhere; 0 without any. */
    default void oldest(long ageMs) {}
}
