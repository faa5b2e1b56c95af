package io.braid.broker.group.streams;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.StreamsInvalidTopologyException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;

/** Validates the topology of a joining member, as far as that is possible without the cluster's metadata. Stateless. */
public final class TopologyParser {
    /** The limit on the estimated heap usage of one topology. */
    public static final int MAX_BYTES = 4 << 20;

    public static final int MAX_TOPIC_CONFIGS = 100;

    private TopologyParser() {}

    /** @throws ApiException if the topology is invalid or unsupported */
    static StreamsTopology parse(StreamsGroupHeartbeatRequestData.Topology data) {
        require(data.epoch() >= 0, "The topology epoch must not be negative.");
        require(!data.subtopologies().isEmpty(), "The topology has no subtopologies.");
        requireFits(
                data.subtopologies().stream().mapToLong(TopologyParser::entries).sum() * StreamsTopology.ENTRY_BYTES);
        StreamsTopology topology = new StreamsTopology(
                data.epoch(),
                data.subtopologies().stream()
                        .map(TopologyParser::subtopology)
                        .sorted(Comparator.comparing(Subtopology::id))
                        .toList());
        requireFits(topology.bytes());
        for (String topic : topology.topics()) {
            require(Topic.isValid(topic), "The topic name '" + topic + "' is invalid.");
            require(
                    !Topic.isInternal(topic) && !topic.equals(Topic.CLUSTER_METADATA_TOPIC_NAME),
                    "The topology cannot use the internal topic " + topic + ".");
        }
        Set<String> ids = new HashSet<>();
        Set<String> inputs = new HashSet<>();
        Map<String, Integer> derived = TaskPlan.inputCounts(topology, source -> 1);
        for (Subtopology subtopology : topology.subtopologies()) {
            require(ids.add(subtopology.id()), "Two subtopologies have the id " + subtopology.id() + ".");
            require(!subtopology.inputs().isEmpty(), "Subtopology " + subtopology.id() + " has no source topics.");
            for (String input : subtopology.inputs()) {
                require(inputs.add(input), "The topology reads topic " + input + " twice.");
                require(
                        derived.containsKey(input),
                        "The partition count of repartition topic " + input
                                + " is undefined, because no records from a source topic reach it.");
            }
        }
        return topology;
    }

    /** Counts the entries of a subtopology, so that a huge one is rejected before it is copied. */
    private static long entries(StreamsGroupHeartbeatRequestData.Subtopology data) {
        return 1L
                + data.sourceTopics().size()
                + data.repartitionSinkTopics().size()
                + Stream.concat(data.repartitionSourceTopics().stream(), data.stateChangelogTopics().stream())
                        .mapToLong(topic -> 1L + topic.topicConfigs().size())
                        .sum()
                + data.copartitionGroups().stream()
                        .mapToLong(group -> 1L
                                + group.sourceTopics().size()
                                + group.repartitionSourceTopics().size())
                        .sum();
    }

    private static Subtopology subtopology(StreamsGroupHeartbeatRequestData.Subtopology data) {
        if (!data.sourceTopicRegex().isEmpty()) {
            throw new InvalidRequestException("Streams groups do not support regular expressions for source topics."
                    + " Name the topics, read a view, or set group.protocol=classic.");
        }
        for (TopicInfo changelog : data.stateChangelogTopics()) {
            require(
                    changelog.partitions() == 0,
                    "Changelog topic " + changelog.name() + " must not set a partition count.");
        }
        List<String> repartitioned =
                data.repartitionSourceTopics().stream().map(TopicInfo::name).toList();
        List<List<String>> copartitioned = data.copartitionGroups().stream()
                .map(group -> Stream.concat(
                                names(group.sourceTopics(), data.sourceTopics()),
                                names(group.repartitionSourceTopics(), repartitioned))
                        .sorted()
                        .toList())
                .toList();
        return new Subtopology(
                data.subtopologyId(),
                data.sourceTopics().stream().sorted().toList(),
                internalTopics(data.repartitionSourceTopics()),
                data.repartitionSinkTopics().stream().sorted().toList(),
                internalTopics(data.stateChangelogTopics()),
                copartitioned);
    }

    private static Stream<String> names(List<Short> indexes, List<String> topics) {
        return indexes.stream().map(index -> {
            require(
                    index >= 0 && index < topics.size(),
                    "A copartition group has the invalid topic index " + index + ".");
            return topics.get(index);
        });
    }

    private static List<InternalTopic> internalTopics(List<TopicInfo> topics) {
        return topics.stream()
                .map(TopologyParser::internalTopic)
                .sorted(Comparator.comparing(InternalTopic::name))
                .toList();
    }

    private static InternalTopic internalTopic(TopicInfo topic) {
        require(topic.partitions() >= 0, "Topic " + topic.name() + " has a negative partition count.");
        require(
                topic.topicConfigs().size() <= MAX_TOPIC_CONFIGS,
                "Topic " + topic.name() + " has more than " + MAX_TOPIC_CONFIGS + " configs.");
        return new InternalTopic(
                topic.name(),
                topic.partitions(),
                topic.replicationFactor(),
                CheckedHeartbeat.sorted(topic.topicConfigs()));
    }

    private static void requireFits(long bytes) {
        require(
                bytes <= MAX_BYTES,
                "The topology needs at least " + bytes + " bytes of the coordinator's memory, and the limit is "
                        + MAX_BYTES + ". Split the application, or set group.protocol=classic.");
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new StreamsInvalidTopologyException(problem);
        }
    }
}
