package io.braid.broker.group.share;

import io.braid.broker.group.assignment.PartitionSet;
import io.braid.broker.group.consumer.AssignmentInput;
import io.braid.broker.group.consumer.AssignmentInput.Candidate;
import io.braid.broker.group.consumer.TopicClass;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.scan.RangeSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.ToIntBiFunction;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/**
 * Assigns every partition to at least one subscriber, and every subscriber at least one partition. Topics with the same
 * subscribers form one sequence of partitions, which is cut into equal slices. Members share a slice only if they outnumber the
 * partitions. The sequence is sorted by leader, because some clients poll only one broker at a time.
 *
 * <p>Every subscriber gets all partitions of a view. They are shards, and any one of them may hold all the records. Pure.
 */
final class ShareAssignor {
    static final String NAME = "simple";

    /** Larger groups are not sorted by leader, so that their cost depends on members and topics instead of partitions. */
    private static final int MAX_SORTED_PARTITIONS = 4096;

    /** Consecutive partitions of a topic, with an exclusive end. */
    private record Run(Uuid topic, int first, int end, int leader) {
        int size() {
            return end - first;
        }
    }

    private final AssignmentInput input;
    private final ToIntBiFunction<Uuid, Integer> leaders;
    private final Predicate<Uuid> isView;
    private final long partitions;

    ShareAssignor(AssignmentInput input, ToIntBiFunction<Uuid, Integer> leaders, Predicate<Uuid> isView) {
        this.isView = isView;
        this.input = input;
        this.leaders = leaders;
        this.partitions = input.partitionCounts().values().stream()
                .mapToLong(count -> count)
                .sum();
    }

    /** Returns the number of partitions that {@link #assign} visits individually. */
    long sortedPartitions() {
        return partitions <= MAX_SORTED_PARTITIONS ? partitions : 0;
    }

    /** Returns the partitions by member id, with an entry for every member. */
    Map<String, PartitionSet> assign() {
        Map<String, Map<Uuid, RangeSet>> assigned = new TreeMap<>();
        input.members().forEach(member -> assigned.put(member.memberId(), new HashMap<>()));
        for (TopicClass topics : TopicClass.of(input)) {
            Map<Boolean, List<Uuid>> byIsView = topics.topics().stream().collect(Collectors.partitioningBy(isView));
            for (Uuid view : byIsView.get(true)) {
                RangeSet all = RangeSet.of(0, input.partitionCounts().get(view));
                for (int index : topics.members()) {
                    assigned.get(input.members().get(index).memberId()).put(view, all);
                }
            }
            distribute(
                    new TopicClass(topics.members(), byIsView.get(false)),
                    (member, slice) -> slice.forEach(assigned.get(member.memberId())::put));
        }
        Map<String, PartitionSet> targets = new TreeMap<>();
        assigned.forEach((memberId, byTopic) -> targets.put(memberId, PartitionSet.of(byTopic)));
        return targets;
    }

    /** Gives each subscriber one slice. A member keeps its slice if that still exists. */
    private void distribute(TopicClass topics, BiConsumer<Candidate, PartitionSet> assign) {
        Map<PartitionSet, Integer> free = slices(sequence(topics.topics()), topics.members().length);
        List<Candidate> moving = new ArrayList<>();
        for (int index : topics.members()) {
            Candidate member = input.members().get(index);
            PartitionSet current = PartitionSet.of(
                    topics.topics().stream().collect(Collectors.toMap(topic -> topic, member.current()::get)));
            if (free.getOrDefault(current, 0) > 0) {
                free.merge(current, -1, Integer::sum);
                assign.accept(member, current);
            } else {
                moving.add(member);
            }
        }
        Iterator<Candidate> next = moving.iterator();
        free.forEach((slice, count) -> {
            for (int i = 0; i < count; i++) {
                assign.accept(next.next(), slice);
            }
        });
    }

    private List<Run> sequence(List<Uuid> topics) {
        List<Run> runs = new ArrayList<>();
        for (Uuid topic : topics) {
            int count = input.partitionCounts().get(topic);
            if (sortedPartitions() == 0) {
                runs.add(new Run(topic, 0, count, ShardImage.NO_LEADER));
            } else {
                for (int partition = 0; partition < count; partition++) {
                    runs.add(new Run(topic, partition, partition + 1, leaders.applyAsInt(topic, partition)));
                }
            }
        }
        runs.sort(Comparator.comparingInt(Run::leader));
        return runs;
    }

    /** Cuts the sequence, and returns the number of members for each slice. */
    private static Map<PartitionSet, Integer> slices(List<Run> sequence, int members) {
        NavigableMap<Long, Run> byPosition = new TreeMap<>();
        long total = 0;
        for (Run run : sequence) {
            byPosition.put(total, run);
            total += run.size();
        }
        Map<PartitionSet, Integer> slices = new LinkedHashMap<>();
        long count = Math.min(total, members);
        for (long i = 0; i < count; i++) {
            long from = i * total / count;
            long to = (i + 1) * total / count;
            Map<Uuid, RangeSet> slice = new HashMap<>();
            byPosition.subMap(byPosition.floorKey(from), to).forEach((position, run) -> {
                int first = run.first() + (int) Math.max(0, from - position);
                int end = run.first() + (int) Math.min(run.size(), to - position);
                slice.merge(run.topic(), RangeSet.of(first, end), RangeSet::union);
            });
            slices.put(PartitionSet.of(slice), (int) (members / count) + (i < members % count ? 1 : 0));
        }
        return slices;
    }
}
