package io.braid.broker.group.service;

import io.braid.broker.coordinator.CoordinatorEvents;

/** Receives the metrics events of the group coordinator. Thread-safe. */
public interface GroupEvents extends CoordinatorEvents {

    /** Called when an OffsetCommit completes, {@code nanos} after it arrived. */
    void committed(int offsets, long nanos);

    void rebalanced(int count);
}
