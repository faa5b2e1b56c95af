package io.braid.broker.group.page;

import io.braid.broker.peer.HighWatermarksResponse;
import io.braid.broker.peer.PartitionEnd;
import io.braid.image.TopicImage;
import io.braid.protocol.page.PartitionCursor;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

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
    public record Committed(TopicImage topic, int[] partitions, long[] offsets) {
        /** Returns the total lag, given the end of the partition at each index, or empty if an end is unknown. */
        public Optional<Long> lag(IntFunction<PartitionEnd> ends) {
            boolean known = IntStream.range(0, offsets.length)
                    .allMatch(i -> ends.apply(i).highWatermark() != HighWatermarksResponse.UNKNOWN);
            return known ? Optional.of(knownLag(ends)) : Optional.empty();
        }

        /** Like {@link #lag}, but omits the partitions whose end is unknown. */
        public long knownLag(IntFunction<PartitionEnd> ends) {
            long lag = 0;
            for (int i = 0; i < offsets.length; i++) {
                lag += offsets[i] < 0 ? 0 : ends.apply(i).lag(offsets[i]);
            }
            return lag;
        }
    }
}
