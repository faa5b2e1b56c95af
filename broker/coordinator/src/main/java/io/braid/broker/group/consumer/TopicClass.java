package io.braid.broker.group.consumer;

import io.braid.broker.group.consumer.AssignmentInput.Candidate;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/**
 * A set of topics with the same subscribers, called a topic class. If all members have the same subscription, there is
 * one class, so an assignor's per-class work does not grow with the number of topics.
 *
 * @param members sorted indexes into the input's members; never empty
 * @param topics ordered by id
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record TopicClass(int[] members, List<Uuid> topics) {

    /** Returns the classes of all existing topics with a subscriber, ordered by their first topic. */
    public static List<TopicClass> of(AssignmentInput input) {
        Map<Set<Uuid>, List<Integer>> bySubscription = new LinkedHashMap<>();
        List<Candidate> members = input.members();
        for (int i = 0; i < members.size(); i++) {
            bySubscription
                    .computeIfAbsent(members.get(i).topics(), s -> new ArrayList<>())
                    .add(i);
        }
        List<List<Integer>> subscribers = new ArrayList<>(bySubscription.values());
        TreeMap<Uuid, BitSet> subscriptionsOf = new TreeMap<>();
        int subscription = 0;
        for (Set<Uuid> topics : bySubscription.keySet()) {
            for (Uuid topic : topics) {
                if (input.partitionCounts().containsKey(topic)) {
                    subscriptionsOf.computeIfAbsent(topic, t -> new BitSet()).set(subscription);
                }
            }
            subscription++;
        }
        Map<BitSet, List<Uuid>> topicsOf = new LinkedHashMap<>();
        subscriptionsOf.forEach((topic, subscriptions) ->
                topicsOf.computeIfAbsent(subscriptions, s -> new ArrayList<>()).add(topic));
        List<TopicClass> classes = new ArrayList<>();
        topicsOf.forEach((subscriptions, topics) -> classes.add(new TopicClass(
                subscriptions.stream()
                        .boxed()
                        .flatMap(s -> subscribers.get(s).stream())
                        .mapToInt(i -> i)
                        .sorted()
                        .toArray(),
                topics)));
        return classes;
    }

    /** Returns the total number of partitions. */
    int partitions(AssignmentInput input) {
        int sum = 0;
        for (Uuid topic : topics) {
            sum = Math.addExact(sum, input.partitionCounts().get(topic));
        }
        return sum;
    }
}
