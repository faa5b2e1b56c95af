package io.braid.broker.group.consumer;

import io.braid.broker.group.assignment.PartitionSet;
import java.util.Map;
import java.util.Optional;

/**
 * A server-side assignor (KIP-848). Assigns each partition of the subscribed topics to exactly one subscriber. Pure and
 * deterministic; the cost depends on the number of members, ranges and topics, not partitions. Not rack-aware.
 */
public interface Assignor {

    /** Returns the partitions by member id, with an entry for every member. */
    Map<String, PartitionSet> assign(AssignmentInput input);

    /** Returns the assignor with the given name, if there is one. */
    static Optional<Assignor> named(String name) {
        return switch (name) {
            case UniformAssignor.NAME -> Optional.of(new UniformAssignor());
            case RangeAssignor.NAME -> Optional.of(new RangeAssignor());
            default -> Optional.empty();
        };
    }
}
