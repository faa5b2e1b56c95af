package io.braid.client.consumer.group;

import io.braid.client.consumer.PartitionSet;
import io.braid.protocol.scan.AssignmentRanges;
import io.braid.protocol.scan.RangeSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData.TopicPartitions;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;

/**
 * Converts the partitions in a member's heartbeats to and from Kafka's lists or {@link AssignmentRanges}, depending on
 * the coordinator. Owned by the member's event loop.
 */
final class HeartbeatPartitions {
    /** The longest list that Kafka's message classes decode. */
    static final int MAX_LISTED = 1_000_000;

    /** Members with fewer partitions in each topic send lists, which never need a second attempt. */
    private static final int MIN_FOR_RANGES = 1_024;

    private boolean rangesSupported;
    private boolean rangesInFlight;

    /** Adds the owned partitions to a request. */
    void report(ConsumerGroupHeartbeatRequestData request, PartitionSet owned) {
        rangesInFlight = rangesSupported && largestTopic(owned) >= MIN_FOR_RANGES;
        if (rangesInFlight) {
            Map<Uuid, RangeSet.Builder> builders = new TreeMap<>();
            owned.forEachRange((topic, from, to) -> builders.computeIfAbsent(topic.id(), id -> new RangeSet.Builder())
                    .add(from, to));
            Map<Uuid, RangeSet> ranges = new TreeMap<>();
            builders.forEach((id, builder) -> ranges.put(id, builder.build()));
            AssignmentRanges.add(request, ranges);
        } else {
            request.setTopicPartitions(owned.topics().stream()
                    .map(topic -> new TopicPartitions()
                            .setTopicId(topic.id())
                            .setPartitions(owned.partitions(topic).boxed().toList()))
                    .toList());
        }
    }

    /** Returns whether the coordinator can decode a report of these partitions. */
    boolean canReport(PartitionSet owned) {
        return rangesSupported || owned.size() <= MAX_LISTED || largestTopic(owned) <= MAX_LISTED;
    }

    /** Notes a response from the group itself, and returns whether the coordinator skipped the reported ranges. */
    boolean onResponse(ConsumerGroupHeartbeatResponseData response) {
        rangesSupported = AssignmentRanges.isSupportedBy(response);
        boolean skipped = rangesInFlight && !rangesSupported;
        rangesInFlight = false;
        return skipped;
    }

    /** Returns the assignment in a response, or empty if it is unchanged. */
    static Optional<Map<Uuid, RangeSet>> assignment(ConsumerGroupHeartbeatResponseData response) {
        if (response.assignment() == null) {
            return AssignmentRanges.of(response);
        }
        Map<Uuid, RangeSet> assigned = new TreeMap<>();
        response.assignment()
                .topicPartitions()
                .forEach(topic -> assigned.put(
                        topic.topicId(), RangeSet.of(topic.partitions().stream().mapToInt(Integer::intValue))));
        return Optional.of(assigned);
    }

    private static int largestTopic(PartitionSet partitions) {
        Map<Uuid, Integer> sizes = new HashMap<>();
        partitions.forEachRange((topic, from, to) -> sizes.merge(topic.id(), to - from, Integer::sum));
        return sizes.values().stream().reduce(0, Math::max);
    }
}
