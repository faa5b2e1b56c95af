package io.braid.broker.group;

import io.braid.image.TopicImage;
import io.braid.protocol.page.PartitionCursor;
import java.util.List;

/**
 * A group's committed offsets in a range of topic partitions, with its members' assignments. Immutable.
 *
 * @param topics the topics with offsets in the range, ordered by name
 * @param assignments the assignments of all members, not limited to the range
 * @param end the end of the range, or {@link PartitionCursor#START} if no offsets follow
 */
public record GroupPartitionsPage(List<Committed> topics, List<MemberAssignment> assignments, PartitionCursor end) {
    public GroupPartitionsPage {
        topics = List.copyOf(topics);
        assignments = List.copyOf(assignments);
    }

    /**
     * The committed offsets of a topic.
     *
     * @param partitions in ascending order
     * @param offsets one per partition
     */
    @SuppressWarnings("ArrayRecordComponent") // never modified or compared
    public record Committed(TopicImage topic, int[] partitions, long[] offsets) {}
}
