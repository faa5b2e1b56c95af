package io.braid.broker.group;

import io.braid.broker.group.assignment.PartitionSet;
import io.braid.image.ClusterImage;
import io.braid.protocol.page.GroupMember;
import java.util.Objects;
import java.util.function.Function;

/**
 * A member of a group and what it has. Immutable, for any thread.
 *
 * @param partitions of the topics that an image knows; for a member of the classic protocol they are read from what its leader wrote,
 *     which takes its time where they are many
 */
public record Holding(GroupMember member, Function<ClusterImage, PartitionSet> partitions) {
    public Holding {
        Objects.requireNonNull(member);
        Objects.requireNonNull(partitions);
    }
}
