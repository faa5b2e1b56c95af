package io.braid.broker.group;

import io.braid.broker.coordinator.CoordinatorRequest;

/** Something asked of one group: a request of a client, or the result of a computation. */
public interface GroupRequest extends CoordinatorRequest {
    String groupId();

    /** Decides it, once. All effects go through the turn, except that waiting clients and timers are kept in the group. */
    void decide(Turn turn);

    @Override
    default String key() {
        return groupId();
    }
}
