package io.braid.broker.coordinator;

/** A task on immutable data that is too slow for the core's thread. It runs once, on a background thread. */
@FunctionalInterface
public interface Computation<Q> {
    /** Runs on any thread. The result returns to the core, which processes it like a client request. */
    Q compute();
}
