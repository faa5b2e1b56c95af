package io.braid.broker.group.streams;

import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status;

/**
 * The tasks and internal topics that follow from a topology and the partition counts of its source topics. Immutable.
 *
 * @param taskCounts the number of tasks of each subtopology; empty while there is a problem
 * @param partitionCounts the partition count that each topic must have, as far as it is known
 * @param missing the internal topics to create
 * @param problem the reason why no tasks can be assigned
 */
record TaskPlan(
        List<Integer> taskCounts,
        Map<String, Integer> partitionCounts,
        List<InternalTopic> missing,
        Optional<Problem> problem) {

    private static final int NAMED_TOPICS = 5;

    /** A status that members receive instead of tasks. */
    record Problem(Status status, String detail) {}

    static TaskPlan of(StreamsTopology topology, ClusterImage image) {
        ToIntFunction<String> actual =
                name -> image.topic(name).map(TopicImage::partitionCount).orElse(0);
        List<String> absent = topology.subtopologies().stream()
                .flatMap(subtopology -> subtopology.sourceTopics().stream())
                .filter(name -> actual.applyAsInt(name) == 0)
                .toList();
        if (!absent.isEmpty()) {
            return failed(
                    Status.MISSING_SOURCE_TOPICS, "Source topics are missing: " + summary(absent) + ". Create them.");
        }
        Map<String, Integer> counts = inputCounts(topology, actual);
        for (Subtopology subtopology : topology.subtopologies()) {
            Optional<String> conflict = copartition(subtopology, counts);
            if (conflict.isPresent()) {
                return failed(Status.INCORRECTLY_PARTITIONED_TOPICS, conflict.get());
            }
        }
        long partitions = counts.values().stream().mapToLong(count -> count).sum();
        if (partitions > StreamsTopology.MAX_INPUT_PARTITIONS) {
            return failed(
                    Status.INCORRECTLY_PARTITIONED_TOPICS,
                    "The topology reads " + partitions + " partitions, and the limit is "
                            + StreamsTopology.MAX_INPUT_PARTITIONS + ". Read a view, or set group.protocol=classic.");
        }
        return withInternalTopics(topology, counts, actual);
    }

    /**
     * Returns the partition counts of all input topics. A repartition topic without a fixed count gets the highest
     * count upstream of it, and is absent from the result if nothing is upstream.
     */
    static Map<String, Integer> inputCounts(StreamsTopology topology, ToIntFunction<String> ofSource) {
        Map<String, Integer> counts = new TreeMap<>();
        for (Subtopology subtopology : topology.subtopologies()) {
            subtopology.sourceTopics().forEach(name -> counts.put(name, ofSource.applyAsInt(name)));
            subtopology.repartitionSources().stream()
                    .filter(topic -> topic.partitions() > 0)
                    .forEach(topic -> counts.put(topic.name(), topic.partitions()));
        }
        // Starting with the widest topic, the first count that reaches a subtopology is its highest.
        List<String> known = new ArrayList<>(counts.keySet());
        known.sort(Comparator.comparing(counts::get).reversed());
        Deque<String> queue = new ArrayDeque<>(known);
        BitSet reached = new BitSet();
        while (!queue.isEmpty()) {
            String input = queue.poll();
            int reader = topology.readerOf(input);
            if (!reached.get(reader)) {
                reached.set(reader);
                for (String sink : topology.subtopologies().get(reader).repartitionSinks()) {
                    if (topology.readerOf(sink) >= 0 && counts.putIfAbsent(sink, counts.get(input)) == null) {
                        queue.addFirst(sink);
                    }
                }
            }
        }
        return counts;
    }

    /** Gives the topics of each copartition group the same count, or returns the conflict that prevents it. */
    private static Optional<String> copartition(Subtopology subtopology, Map<String, Integer> counts) {
        Set<String> adjustable = subtopology.repartitionSources().stream()
                .filter(topic -> topic.partitions() == 0)
                .map(InternalTopic::name)
                .collect(Collectors.toSet());
        for (List<String> group : subtopology.copartitionGroups()) {
            List<String> fixed =
                    group.stream().filter(name -> !adjustable.contains(name)).toList();
            int count = (fixed.isEmpty() ? group : fixed)
                    .stream().mapToInt(counts::get).max().orElse(0);
            if (fixed.stream().anyMatch(name -> counts.get(name) != count)) {
                List<String> found = fixed.stream()
                        .map(name -> name + " (" + counts.get(name) + ")")
                        .toList();
                return Optional.of("Copartitioned topics have different partition counts: " + summary(found)
                        + ". Give them the same count, or repartition them in the topology.");
            }
            group.forEach(name -> counts.put(name, count));
        }
        return Optional.empty();
    }

    private static TaskPlan withInternalTopics(
            StreamsTopology topology, Map<String, Integer> counts, ToIntFunction<String> actual) {
        List<Integer> taskCounts = new ArrayList<>();
        Map<String, InternalTopic> internal = new TreeMap<>();
        for (Subtopology subtopology : topology.subtopologies()) {
            int tasks =
                    subtopology.inputs().stream().mapToInt(counts::get).max().orElse(0);
            taskCounts.add(tasks);
            subtopology.repartitionSources().forEach(topic -> internal.put(topic.name(), topic));
            for (InternalTopic changelog : subtopology.changelogs()) {
                if (topology.readerOf(changelog.name()) < 0) { // a table may use its source topic as its changelog
                    counts.merge(changelog.name(), tasks, Math::max);
                    internal.put(changelog.name(), changelog);
                }
            }
        }
        List<InternalTopic> missing = new ArrayList<>();
        for (InternalTopic topic : internal.values()) {
            int found = actual.applyAsInt(topic.name());
            int needed = counts.get(topic.name());
            if (found == 0) {
                missing.add(topic);
            } else if (found != needed) {
                return failed(
                        Status.INCORRECTLY_PARTITIONED_TOPICS,
                        "Internal topic " + topic.name() + " has " + found + " partitions, but the topology needs "
                                + needed + ". Reset the application, so that its internal topics are created again.");
            }
        }
        if (missing.isEmpty()) {
            return new TaskPlan(taskCounts, counts, List.of(), Optional.empty());
        }
        String detail = "Internal topics are missing: "
                + summary(missing.stream().map(InternalTopic::name).toList()) + ".";
        return new TaskPlan(
                List.of(), counts, missing, Optional.of(new Problem(Status.MISSING_INTERNAL_TOPICS, detail)));
    }

    private static TaskPlan failed(Status status, String detail) {
        return new TaskPlan(List.of(), Map.of(), List.of(), Optional.of(new Problem(status, detail)));
    }

    private static String summary(List<String> topics) {
        int others = topics.size() - NAMED_TOPICS;
        return topics.stream().limit(NAMED_TOPICS).collect(Collectors.joining(", "))
                + (others > 0 ? " and " + others + " more" : "");
    }

    boolean isReady() {
        return problem.isEmpty();
    }
}
