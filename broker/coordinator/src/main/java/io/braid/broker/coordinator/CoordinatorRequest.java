package io.braid.broker.coordinator;

import org.apache.kafka.common.protocol.Errors;

/** An input of a core: a client request or the result of a computation. */
public interface CoordinatorRequest {
    /** Returns the key, such as a group id, that determines the partition. */
    String key();

    /** Returns whether the request takes so little time and writes so little that an event loop may process it. */
    default boolean isSmall() {
        return false;
    }

    /** Returns whether the last decision processed only a slice of the request, so that the core must decide it again. */
    default boolean isUnfinished() {
        return false;
    }

    /** Fails the request because this coordinator cannot process it. */
    default void reject(Errors error) {}
}
