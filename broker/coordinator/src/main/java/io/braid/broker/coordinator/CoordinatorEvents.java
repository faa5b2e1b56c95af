package io.braid.broker.coordinator;

/** Receives the metrics events that all coordinators have in common. Thread-safe. */
@FunctionalInterface
public interface CoordinatorEvents {
    /** Called after a partition's state has been loaded. */
    void loaded(long records, long millis);

    /** Called when the core throws an exception, which is a bug. The partition then loads a new core. */
    default void failed(RuntimeException reason) {}
}
