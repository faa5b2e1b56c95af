package io.braid.broker.gateway;

import io.braid.broker.coordinator.CoordinatorTopic;
import io.braid.broker.handler.GatewayView;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.ShardImage;
import io.braid.image.TopicImage;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * Which broker leads or coordinates what, in one image. Immutable.
 *
 * @param self this broker, which also answers for what does not exist
 */
record ClusterMap(ClusterImage image, int self) {

    /** A topic by its name, or by its id where the name is empty. */
    Optional<TopicImage> topic(String name, Uuid id) {
        return name == null || name.isEmpty() ? image.topic(id) : image.topic(name);
    }

    /** Whether a partition exists. */
    boolean has(String name, Uuid id, int partition) {
        return partition >= 0
                && topic(name, id)
                        .filter(topic -> partition < topic.partitionCount())
                        .isPresent();
    }

    /** The leader of a partition, {@link Routing#NOBODY} when it has none now. */
    int leader(String name, Uuid id, int partition) {
        Optional<TopicImage> topic = topic(name, id);
        return topic.isEmpty() || partition < 0 || partition >= topic.get().partitionCount()
                ? self
                : alive(image.shardOf(topic.get(), partition).leader());
    }

    /**
     * The leader epoch for a request that is sent by this map: the client does not follow leaders, so its own may be old.
     *
     * @param known what the client knows, -1 for nothing
     */
    int epoch(String name, Uuid id, int partition, int known) {
        if (known < 0 || !has(name, id, partition)) {
            return known;
        }
        ShardImage shard = image.shardOf(topic(name, id).orElseThrow(), partition);
        return Math.max(known, shard.leaderEpoch());
    }

    /** The broker that coordinates a key by its partition of an internal topic; this one while there is no such topic. */
    int coordinator(String topicName, String key) {
        return image.topic(topicName)
                .map(topic -> alive(image.shardOf(topic, CoordinatorTopic.partitionOf(key, topic))
                        .leader()))
                .orElse(self);
    }

    /** The broker whose id the cluster has as a node, see {@link io.braid.broker.handler.GatewayView}. */
    int node() {
        return GatewayView.nodeId(image);
    }

    /** All brokers that serve. */
    List<Integer> brokers() {
        return image.brokers().stream()
                .filter(broker -> !broker.fenced())
                .map(BrokerImage::id)
                .toList();
    }

    /** The broker itself, {@link Routing#NOBODY} when it does not serve. */
    int alive(int broker) {
        return image.broker(broker).filter(known -> !known.fenced()).isPresent() ? broker : Routing.NOBODY;
    }
}
