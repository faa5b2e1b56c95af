package io.braid.client.routing;

import io.braid.protocol.keys.KeyPartitioner;
import io.braid.protocol.keys.KeyPlacement;
import io.braid.protocol.keys.KeyPlacementTag;
import io.braid.protocol.watch.MetadataWatchResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/** Applies broker responses to a {@link RoutingTable}. Stateless. */
public final class RoutingNews {
    private RoutingNews() {}

    /** Applies a successful watch response. */
    public static RoutingTable apply(RoutingTable table, MetadataWatchResponse response) {
        return table.with(delta(response));
    }

    /**
     * Returns whether a response to a watch from {@code afterVersion} still applies. If another response has advanced the
     * table meanwhile, a delta may omit a change that was undone, such as the fencing of a broker that has returned.
     */
    public static boolean continues(RoutingTable table, long afterVersion, MetadataWatchResponse response) {
        return response.full() || table.version() <= afterVersion;
    }

    /** Applies a watch response that covers only some topics. */
    public static RoutingTable introduce(RoutingTable table, MetadataWatchResponse response) {
        return table.withTopics(delta(response));
    }

    /** Replaces the brokers with those of a watch response, which must be full or come from a gateway. */
    public static RoutingTable reachedAt(RoutingTable table, MetadataWatchResponse response, boolean gateway) {
        return table.reachedAt(brokers(response), gateway);
    }

    private static List<BrokerNode> brokers(MetadataWatchResponse response) {
        return response.brokers().stream()
                .map(b -> new BrokerNode(b.id(), b.host(), b.port(), b.rack()))
                .toList();
    }

    /** Applies only the leaders of shards. Returns the same table if none changes. */
    public static RoutingTable withShards(RoutingTable table, List<ShardTable.Entry> shards) {
        return table.withShards(shards);
    }

    /** Converts a successful watch response. */
    public static RoutingTable.Delta delta(MetadataWatchResponse response) {
        List<PlacedTopic> topics = new ArrayList<>();
        List<String> removed = new ArrayList<>();
        for (MetadataWatchResponse.Topic topic : response.topics()) {
            if (topic.error() == Errors.NONE) {
                topics.add(new PlacedTopic(
                        topic.name(),
                        topic.id(),
                        new KeyPlacement(
                                KeyPartitioner.withId(topic.partitioner()),
                                topic.partitionCount(),
                                topic.placementEpoch()),
                        topic.rules().stream()
                                .map(r -> new PlacedTopic.Rule(r.from(), r.pool(), r.first(), r.stride(), r.modulus()))
                                .toList()));
            } else {
                removed.add(topic.name());
            }
        }
        return new RoutingTable.Delta(
                response.version(),
                response.full(),
                response.clusterId(),
                brokers(response),
                response.removedBrokers(),
                response.shards().stream()
                        .map(s -> new ShardTable.Entry(s.id(), s.leader(), s.leaderEpoch()))
                        .toList(),
                topics,
                removed);
    }

    /** Applies a Metadata response. Topics with retriable errors are left unchanged. */
    public static RoutingTable apply(RoutingTable table, MetadataResponseData response) {
        List<BrokerNode> brokers = response.brokers().stream()
                .map(b -> new BrokerNode(b.nodeId(), b.host(), b.port(), b.rack() == null ? "" : b.rack()))
                .toList();
        List<ListedTopic> topics = new ArrayList<>();
        List<String> removed = new ArrayList<>();
        for (MetadataResponseTopic topic : response.topics()) {
            Errors error = Errors.forCode(topic.errorCode());
            if (error == Errors.NONE && !topic.partitions().isEmpty()) {
                topics.add(listed(topic));
            } else if (error == Errors.UNKNOWN_TOPIC_OR_PARTITION || error == Errors.TOPIC_AUTHORIZATION_FAILED) {
                removed.add(topic.name());
            }
        }
        String clusterId = response.clusterId() == null ? "" : response.clusterId();
        return table.with(clusterId, brokers, topics, removed);
    }

    private static ListedTopic listed(MetadataResponseTopic topic) {
        int count = topic.partitions().stream()
                        .mapToInt(MetadataResponsePartition::partitionIndex)
                        .max()
                        .orElse(-1)
                + 1;
        int[] leaders = new int[count];
        int[] epochs = new int[count];
        Arrays.fill(leaders, ShardTable.NONE);
        Arrays.fill(epochs, -1);
        for (MetadataResponsePartition partition : topic.partitions()) {
            // A leader that is listed with an error is unreachable.
            leaders[partition.partitionIndex()] =
                    partition.errorCode() == Errors.NONE.code() ? partition.leaderId() : ShardTable.NONE;
            epochs[partition.partitionIndex()] = partition.leaderEpoch();
        }
        return new ListedTopic(topic.name(), topic.topicId(), KeyPlacementTag.of(topic, count), leaders, epochs);
    }
}
