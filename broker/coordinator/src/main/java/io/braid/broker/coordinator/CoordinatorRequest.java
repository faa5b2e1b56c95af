package io.braid.broker.coordinator;

import org.apache.kafka.common.protocol.Errors;

/** Something that a core is to decide: a request of a client, or the result of a computation. */
public interface CoordinatorRequest {
    /** Names the part of the state that it is about, such as a group; the partition follows from it. */
    String key();

    /** It cannot be decided here. */
    default void refuse(Errors error) {}
}
