package io.braid.broker.group.consumer;

import io.braid.broker.group.assignment.PartitionSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/**
 * The input of an assignor. Immutable, so that the assignor can run on any thread.
 *
 * @param members ordered by member id
 * @param partitionCounts the partition count of every existing topic with a subscriber
 */
public record AssignmentInput(List<Candidate> members, Map<Uuid, Integer> partitionCounts) {

    public AssignmentInput {
        members = members.stream()
                .sorted(Comparator.comparing(Candidate::memberId))
                .toList();
        partitionCounts = Map.copyOf(partitionCounts);
    }

    /**
     * A member to which partitions can be assigned.
     *
     * @param instanceId "" for a dynamic member
     * @param topics the subscribed topics; missing ones are ignored. Members with equal subscriptions should share
     *     one set
     * @param current the current target assignment, which an assignor preserves where possible
     */
    public record Candidate(String memberId, String instanceId, Set<Uuid> topics, PartitionSet current) {}
}
