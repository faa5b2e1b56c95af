package io.braid.cli.topics;

import io.braid.cli.catalog.TopicCatalog;
import io.braid.cli.connection.Chunks;
import io.braid.cli.connection.ClientOptions;
import io.braid.cli.console.CliException;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/** The partitions that arguments of the form {@code TOPIC} or {@code TOPIC:N,N...} select. Immutable. */
public final class PartitionSelection {

    private final SortedSet<String> topics = new TreeSet<>();
    private final Set<String> entireTopics = new HashSet<>();
    private final Map<String, SortedSet<Integer>> numbers = new HashMap<>();

    /**
     * Parses the arguments.
     *
     * @throws CliException if one is invalid
     */
    public PartitionSelection(List<String> arguments) {
        for (String text : arguments) {
            String[] parts = text.split(":", 2);
            topics.add(parts[0]);
            if (parts.length == 1) {
                entireTopics.add(text);
                continue;
            }
            for (String number : parts[1].split(",", -1)) {
                if (!number.matches("\\d{1,9}")) {
                    throw CliException.usage("a topic must be TOPIC or TOPIC:N,N..., not " + text);
                }
                numbers.computeIfAbsent(parts[0], topic -> new TreeSet<>()).add(Integer.valueOf(number));
            }
        }
    }

    /** Returns the selected partitions of a topic, including any that it lacks. */
    int[] numbersOf(String topic, int partitionCount) {
        return entireTopics.contains(topic)
                ? IntStream.range(0, partitionCount).toArray()
                : numbers.get(topic).stream().mapToInt(Integer::intValue).toArray();
    }

    /** Returns the selected topics, sorted. */
    public List<String> topics() {
        return List.copyOf(topics);
    }

    public boolean contains(TopicPartition partition) {
        return entireTopics.contains(partition.topic())
                || (numbers.containsKey(partition.topic())
                        && numbers.get(partition.topic()).contains(partition.partition()));
    }

    /**
     * Returns the selected partitions in order, in chunks of one topic each. The chunks compute their elements, so they
     * take no memory.
     *
     * @throws CliException if an entire topic is selected and does not exist
     */
    public List<List<TopicPartition>> chunks(ClientOptions options) {
        List<List<TopicPartition>> chunks = new ArrayList<>();
        try (TopicCatalog catalog = entireTopics.isEmpty() ? null : TopicCatalog.open(options)) {
            for (String topic : topics) {
                List<TopicPartition> all = entireTopics.contains(topic)
                        ? allOf(topic, catalog.partitionCount(topic))
                        : numbers.get(topic).stream()
                                .map(number -> new TopicPartition(topic, number))
                                .toList();
                chunks.addAll(Chunks.of(all, Chunks.PARTITIONS));
            }
        }
        return chunks;
    }

    private static List<TopicPartition> allOf(String topic, int count) {
        return new AbstractList<>() {
            @Override
            public TopicPartition get(int index) {
                return new TopicPartition(topic, Objects.checkIndex(index, count));
            }

            @Override
            public int size() {
                return count;
            }
        };
    }
}
