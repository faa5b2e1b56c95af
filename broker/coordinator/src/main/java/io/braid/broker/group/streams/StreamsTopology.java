package io.braid.broker.group.streams;

import io.braid.broker.coordinator.CoordinatorFootprint;
import io.braid.broker.group.assignment.PartitionList;
import io.braid.broker.group.assignment.PartitionSet;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.protocol.scan.RangeSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** The topics of a Kafka Streams application, by subtopology. Immutable. */
public final class StreamsTopology {
    /** The limit on the partitions that a group reads, which bounds the assignor's memory and the responses. */
    public static final int MAX_INPUT_PARTITIONS = 100_000;

    static final StreamsTopology NONE = new StreamsTopology(0, List.of());

    /** The estimated heap usage of a name or another entry, with its place in the indexes and in the task plan. */
    static final int ENTRY_BYTES = 160;

    private final int epoch;
    private final List<Subtopology> subtopologies;
    private final Map<String, Integer> indexById = new HashMap<>();
    private final Map<String, Integer> indexByInput = new HashMap<>();
    private final Set<String> topics = new LinkedHashSet<>();
    private final long bytes;

    StreamsTopology(int epoch, List<Subtopology> subtopologies) {
        this.epoch = epoch;
        this.subtopologies = List.copyOf(subtopologies);
        for (int i = 0; i < subtopologies.size(); i++) {
            Subtopology subtopology = subtopologies.get(i);
            indexById.put(subtopology.id(), i);
            for (String input : subtopology.inputs()) {
                indexByInput.put(input, i);
                topics.add(input);
            }
            topics.addAll(subtopology.repartitionSinks());
            subtopology.changelogs().forEach(changelog -> topics.add(changelog.name()));
        }
        this.bytes = subtopologies.stream().mapToLong(StreamsTopology::bytesOf).sum();
    }

    private static long bytesOf(Subtopology subtopology) {
        List<String> strings = new ArrayList<>(List.of(subtopology.id()));
        strings.addAll(subtopology.sourceTopics());
        strings.addAll(subtopology.repartitionSinks());
        subtopology.copartitionGroups().forEach(strings::addAll);
        Stream.concat(subtopology.repartitionSources().stream(), subtopology.changelogs().stream())
                .forEach(topic -> {
                    strings.add(topic.name());
                    topic.configs().forEach(config -> Collections.addAll(strings, config.getKey(), config.getValue()));
                });
        return (2L + subtopology.copartitionGroups().size() + strings.size()) * ENTRY_BYTES
                + strings.stream().mapToLong(CoordinatorFootprint::of).sum();
    }

    int epoch() {
        return epoch;
    }

    /** Returns the subtopologies, ordered by id. */
    List<Subtopology> subtopologies() {
        return subtopologies;
    }

    /** Returns the names of all topics in the topology. */
    public Set<String> topics() {
        return Collections.unmodifiableSet(topics);
    }

    /** Returns the position of a subtopology, or -1 if the id is unknown. */
    int indexOf(String subtopologyId) {
        return indexById.getOrDefault(subtopologyId, -1);
    }

    /** Returns the position of the subtopology that reads a topic, or -1 if none does. */
    int readerOf(String topic) {
        return indexByInput.getOrDefault(topic, -1);
    }

    Set<String> inputNames() {
        return indexByInput.keySet();
    }

    /** Returns the estimated heap usage. */
    long bytes() {
        return bytes;
    }

    /** Converts tasks of one role to the entries of a message, one per subtopology. */
    <T> List<T> list(PartitionSet tasks, BiFunction<String, List<Integer>, T> entry) {
        List<T> entries = new ArrayList<>();
        tasks.forEach((key, ranges) -> entries.add(
                entry.apply(subtopologies.get(Tasks.subtopology(key)).id(), new PartitionList(ranges))));
        return entries;
    }

    /** Visits the input partitions of tasks. An input topic may have fewer partitions than its subtopology has tasks. */
    void forEachInput(PartitionSet tasks, ClusterImage image, BiConsumer<TopicImage, RangeSet> action) {
        tasks.forEach((key, ranges) -> {
            for (String input : subtopologies.get(Tasks.subtopology(key)).inputs()) {
                image.topic(input).ifPresent(topic -> {
                    RangeSet existing = ranges.intersect(RangeSet.of(0, topic.partitionCount()));
                    if (!existing.isEmpty()) {
                        action.accept(topic, existing);
                    }
                });
            }
        });
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof StreamsTopology that && epoch == that.epoch && subtopologies.equals(that.subtopologies);
    }

    @Override
    public int hashCode() {
        return 31 * epoch + subtopologies.hashCode();
    }
}
