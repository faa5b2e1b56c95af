package io.braid.broker.coordinator;

/** Told of what is measured of any coordinator. Thread-safe. */
@FunctionalInterface
public interface CoordinatorEvents {
    /** A partition's state was loaded. */
    void loaded(long records, long millis);

    /** The core threw, which it never should; a new one is loaded. */
    default void failed(RuntimeException why) {}
}
