package io.braid.broker.group.page;

import io.braid.broker.group.assignment.PartitionSet;
import io.braid.image.ClusterImage;
import io.braid.protocol.page.GroupMember;
import java.util.Objects;
import java.util.function.Function;

/**
 * A group member and its assignment. Immutable.
 *
 * @param partitions returns the assigned partitions of the topics in an image; for a classic member this parses the
 *     leader's assignment, which is slow if it is large
 */
public record MemberAssignment(GroupMember member, Function<ClusterImage, PartitionSet> partitions) {
    public MemberAssignment {
        Objects.requireNonNull(member);
        Objects.requireNonNull(partitions);
    }
}
