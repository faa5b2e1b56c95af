package io.braid.perf.measure.load;

import io.braid.perf.measure.AdminCalls;
import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.Pages;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The topics of one workload, named {@code PREFIX-0}, {@code PREFIX-1} and so on. The global index of a partition
 * numbers it across all these topics, starting at 0. Immutable; admin calls block for up to five minutes per request.
 *
 * @param prefix the topic name prefix
 * @param partitions the total partition count
 * @param perTopic the partition count of each topic except the last, which has the remainder
 * @param replicas the replication factor
 */
public record LoadTopics(String prefix, int partitions, int perTopic, int replicas) {
    /** Apache Kafka's controller writes at most 10,000 metadata records for one request. */
    private static final int MAX_PARTITIONS_PER_REQUEST = 2_000;

    public LoadTopics {
        if (partitions < 1 || perTopic < 1 || replicas < 1) {
            throw new IllegalArgumentException(
                    "partition and replica counts must be positive: " + partitions + " " + perTopic + " " + replicas);
        }
    }

    /** Returns the number of topics. */
    public int topics() {
        return (partitions + perTopic - 1) / perTopic;
    }

    public String topic(int number) {
        return prefix + "-" + number;
    }

    public List<String> names() {
        return IntStream.range(0, topics()).mapToObj(this::topic).toList();
    }

    /** Returns the topic that contains the partition with the given global index. */
    public String topicOf(int index) {
        return topic(index / perTopic);
    }

    /** Converts a global index to the partition number within its topic. */
    public int partitionOf(int index) {
        return index % perTopic;
    }

    /** Returns the global index of a partition of one of these topics. */
    public int indexOf(String topic, int partition) {
        return Integer.parseInt(topic, prefix.length() + 1, topic.length(), 10) * perTopic + partition;
    }

    /** Returns the partition count of one topic. */
    public int partitionsOf(int topic) {
        return Math.min(perTopic, partitions - topic * perTopic);
    }

    public TopicPartition at(int index) {
        return new TopicPartition(topicOf(index), partitionOf(index));
    }

    /** Returns the partitions with these global indexes. Neighbors in one topic share its name string. */
    public List<TopicPartition> at(int[] indexes) {
        List<TopicPartition> found = new ArrayList<>(indexes.length);
        for (int i = 0; i < indexes.length; i++) {
            boolean sameTopic = i > 0 && indexes[i] / perTopic == indexes[i - 1] / perTopic;
            String topic = sameTopic ? found.get(i - 1).topic() : topicOf(indexes[i]);
            found.add(new TopicPartition(topic, partitionOf(indexes[i])));
        }
        return found;
    }

    public List<TopicPartition> all() {
        return at(range(0, partitions));
    }

    /** Returns up to {@code count} consecutive global indexes. */
    public int[] range(int from, int count) {
        return IntStream.range(from, from + Math.min(partitions - from, count)).toArray();
    }

    /** Returns about {@code count} evenly spaced global indexes. The seed selects the first. */
    public int[] sample(int count, int seed) {
        int step = Math.max(1, partitions / count);
        return IntStream.iterate(Math.floorMod(seed, step), index -> index < partitions, index -> index + step)
                .toArray();
    }

    /** Creates the topics. They may not accept writes yet on return. */
    public void create(Admin admin) {
        create(admin, Map.of(), created -> {});
    }

    public void create(Brokers brokers) {
        try (Admin admin = brokers.admin()) {
            create(admin);
        }
    }

    /** Creates the topics with a topic configuration, and reports the partitions created so far after each request. */
    public void create(Admin admin, Map<String, String> overrides, IntConsumer progress) {
        Map<String, String> configs = new HashMap<>(overrides);
        if (replicas > 1) {
            configs.putIfAbsent("min.insync.replicas", Integer.toString(replicas - 1));
        }
        AtomicInteger created = new AtomicInteger();
        requests(number -> new NewTopic(topic(number), partitionsOf(number), (short) replicas))
                .forEach(topics -> {
                    topics.forEach(topic -> topic.configs(configs));
                    AdminCalls.get(admin.createTopics(topics).all());
                    progress.accept(created.addAndGet(
                            topics.stream().mapToInt(NewTopic::numPartitions).sum()));
                });
    }

    /** Creates the topics, and waits until they accept writes. */
    public LoadTopics createReady(Admin admin, Brokers brokers) {
        create(admin);
        PartitionReadiness.await(brokers, this);
        return this;
    }

    public void configure(Brokers brokers, Map<String, String> configs) {
        try (Admin admin = brokers.admin()) {
            AdminCalls.configure(admin, ConfigResource.Type.TOPIC, names(), configs);
        }
    }

    public void delete(Admin admin) {
        requests(this::topic)
                .forEach(names -> AdminCalls.get(admin.deleteTopics(names).all()));
    }

    /** Splits the topics into requests that every broker accepts. */
    private <T> Stream<List<T>> requests(IntFunction<T> entry) {
        return Pages.of(topics(), Math.max(1, MAX_PARTITIONS_PER_REQUEST / perTopic), entry);
    }
}
