package io.braid.broker.group;

import io.braid.broker.coordinator.CoordinatorRequest;

/** An operation on one group: a client request or the result of a computation. */
public interface GroupRequest extends CoordinatorRequest {
    String groupId();

    /**
     * Processes the request, once. All effects go through the context, except that the group itself tracks waiting
     * requests and timeouts.
     */
    void decide(DecisionContext context);

    @Override
    default String key() {
        return groupId();
    }
}
