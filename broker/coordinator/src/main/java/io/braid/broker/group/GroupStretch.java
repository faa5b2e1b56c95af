package io.braid.broker.group;

import io.braid.image.TopicImage;
import io.braid.protocol.page.TopicPlace;
import java.util.List;

/**
 * What a group's partition of the offsets topic knows about a stretch of topics and partitions. Immutable, for any thread.
 *
 * @param topics that have offsets in the stretch, ascending by name
 * @param holdings of all members, of whatever topics
 * @param end where the stretch ends; {@link TopicPlace#START} when no offsets are behind it
 */
public record GroupStretch(List<Committed> topics, List<Holding> holdings, TopicPlace end) {
    public GroupStretch {
        topics = List.copyOf(topics);
        holdings = List.copyOf(holdings);
    }

    /**
     * Committed offsets of a topic.
     *
     * @param partitions ascending
     * @param offsets one for each of them
     */
    @SuppressWarnings("ArrayRecordComponent") // never changed, nor compared
    public record Committed(TopicImage topic, int[] partitions, long[] offsets) {}
}
