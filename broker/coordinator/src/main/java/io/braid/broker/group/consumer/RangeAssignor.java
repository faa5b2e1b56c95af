package io.braid.broker.group.consumer;

import io.braid.broker.group.assignment.PartitionSet;
import io.braid.broker.group.consumer.AssignmentInput.Candidate;
import io.braid.protocol.scan.RangeSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/**
 * Assigns each subscriber of a topic one contiguous range of partitions. Topics with the same subscribers and partition
 * count get the same ranges, so that one member reads partition n of each and keyed topics can be joined (KIP-848).
 * Sticky where possible: members keep the order of their ranges, and new members go last.
 */
final class RangeAssignor implements Assignor {

    static final String NAME = "range";

    @Override
    public Map<String, PartitionSet> assign(AssignmentInput input) {
        Map<String, Map<Uuid, RangeSet>> runs = new LinkedHashMap<>();
        input.members().forEach(m -> runs.put(m.memberId(), new HashMap<>()));
        for (TopicClass topics : TopicClass.of(input)) {
            Map<Integer, List<Uuid>> byCount = new TreeMap<>();
            for (Uuid topic : topics.topics()) {
                byCount.computeIfAbsent(input.partitionCounts().get(topic), c -> new ArrayList<>())
                        .add(topic);
            }
            byCount.forEach(
                    (count, coPartitioned) -> cut(count, coPartitioned, order(input, topics, coPartitioned), runs));
        }
        Map<String, PartitionSet> assigned = new LinkedHashMap<>();
        runs.forEach((member, byTopic) -> assigned.put(member, PartitionSet.of(byTopic)));
        return assigned;
    }

    private static void cut(int count, List<Uuid> topics, List<String> order, Map<String, Map<Uuid, RangeSet>> runs) {
        int members = order.size();
        int next = 0;
        for (int i = 0; i < members && next < count; i++) {
            int end = next + count / members + (i < count % members ? 1 : 0);
            RangeSet run = RangeSet.of(next, end);
            Map<Uuid, RangeSet> mine = runs.get(order.get(i));
            topics.forEach(topic -> mine.put(topic, run));
            next = end;
        }
    }

    /**
     * Returns the subscribers ordered by the start of their current range. Members without one go last, ordered by id.
     */
    private static List<String> order(AssignmentInput input, TopicClass topics, List<Uuid> coPartitioned) {
        Map<String, Integer> starts = new HashMap<>();
        for (int i : topics.members()) {
            Candidate member = input.members().get(i);
            starts.put(member.memberId(), start(member, coPartitioned));
        }
        return starts.keySet().stream()
                .sorted(Comparator.<String>comparingInt(starts::get).thenComparing(Comparator.naturalOrder()))
                .toList();
    }

    private static int start(Candidate member, List<Uuid> topics) {
        int lowest = Integer.MAX_VALUE;
        for (Uuid topic : topics) {
            RangeSet current = member.current().get(topic);
            lowest = current.isEmpty() ? lowest : Math.min(lowest, current.first(0));
        }
        return lowest;
    }
}
