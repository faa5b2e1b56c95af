package io.braid.cli.consume;

import io.braid.cli.console.CliException;
import io.braid.client.consumer.PartitionSet;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.OptionalInt;
import java.util.PrimitiveIterator;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** The partitions to read, ordered by topic and number and addressed by index. Costs nothing per partition. Immutable. */
final class PartitionList {
    private static final int TOPICS_PER_LOOKUP = 256;

    private final String[] topics;
    private final int[] starts; // the index of each topic's first partition, followed by the size
    private final int[] numbers; // the selected partitions of each topic, or empty for all

    private PartitionList(String[] topics, int[] starts, int[] numbers) {
        this.topics = topics;
        this.starts = starts;
        this.numbers = numbers;
    }

    /**
     * Looks up the partitions of topics.
     *
     * @param wanted the partitions to select in each topic, or empty for all
     * @throws CliException if a topic or a partition does not exist
     */
    static PartitionList of(RecordSource source, Collection<String> names, List<Integer> wanted) {
        String[] topics = names.stream().sorted().distinct().toArray(String[]::new);
        int[] starts = new int[topics.length + 1];
        int[] numbers = wanted.stream().mapToInt(p -> p).sorted().distinct().toArray();
        for (int from = 0; from < topics.length; from += TOPICS_PER_LOOKUP) {
            List<String> some = Arrays.asList(topics).subList(from, Math.min(topics.length, from + TOPICS_PER_LOOKUP));
            List<OptionalInt> counts = source.partitionCounts(some);
            for (int i = 0; i < some.size(); i++) {
                starts[from + i + 1] = starts[from + i] + countSelected(some.get(i), counts.get(i), numbers);
            }
        }
        return new PartitionList(topics, starts, numbers);
    }

    private static int countSelected(String topic, OptionalInt partitions, int[] wanted) {
        int count = partitions.orElseThrow(() -> CliException.failed("topic " + topic + " does not exist"));
        for (int partition : wanted) {
            if (partition < 0 || partition >= count) {
                throw CliException.failed("topic " + topic + " has no partition " + partition
                        + ": its partitions are 0 to " + (count - 1));
            }
        }
        return wanted.length == 0 ? count : wanted.length;
    }

    List<String> topics() {
        return List.of(topics);
    }

    boolean hasSeveralTopics() {
        return topics.length > 1;
    }

    int size() {
        return starts[topics.length];
    }

    TopicPartition get(int index) {
        int found = Arrays.binarySearch(starts, index);
        int topic = found >= 0 ? found : -found - 2;
        int rank = index - starts[topic];
        return new TopicPartition(topics[topic], numbers.length == 0 ? rank : numbers[rank]);
    }

    List<TopicPartition> get(IntStream indexes) {
        return indexes.mapToObj(this::get).toList();
    }

    /** Returns the index of a partition, or a negative number if the list does not contain it. */
    int indexOf(TopicPartition partition) {
        int topic = Arrays.binarySearch(topics, partition.topic());
        int rank = numbers.length == 0 ? partition.partition() : Arrays.binarySearch(numbers, partition.partition());
        return topic < 0 || rank < 0 || rank >= sizeOf(topic) ? -1 : starts[topic] + rank;
    }

    private int sizeOf(int topic) {
        return starts[topic + 1] - starts[topic];
    }

    /** Counts the partitions of the topics in which fewer than {@code width} are selected. */
    int countInTopicsBelow(int width) {
        return IntStream.range(0, topics.length)
                .map(this::sizeOf)
                .filter(size -> size < width)
                .sum();
    }

    PartitionSet toSet() {
        PartitionSet.Builder set = PartitionSet.builder();
        for (int topic = 0; topic < topics.length; topic++) {
            if (numbers.length == 0) {
                set.add(topics[topic], Uuid.ZERO_UUID, 0, sizeOf(topic));
            }
            for (int number : numbers) {
                set.add(topics[topic], Uuid.ZERO_UUID, number);
            }
        }
        return set.build();
    }

    /** Returns the indexes of the partitions that a set lacks. */
    PrimitiveIterator.OfInt indexesOutside(PartitionSet excluded) {
        BitSet indexes = new BitSet();
        toSet().minus(excluded.withoutIds()).forEachRange((topic, from, to) -> {
            int first = indexOf(new TopicPartition(topic.name(), from));
            indexes.set(first, first + to - from);
        });
        return indexes.stream().iterator();
    }
}
