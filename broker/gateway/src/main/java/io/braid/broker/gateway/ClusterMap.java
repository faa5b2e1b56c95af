package io.braid.broker.gateway;

import io.braid.broker.coordinator.CoordinatorTopic;
import io.braid.broker.handler.LeaderEpochs;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * A lookup of the leaders and coordinators in one metadata image, called "the map" in this package. Immutable.
 *
 * @param self this broker, which also responds for resources that do not exist
 */
record ClusterMap(ClusterImage image, int self) {
    private static final Set<Errors> LEADER_MOVED = Set.of(
            Errors.NOT_LEADER_OR_FOLLOWER,
            Errors.LEADER_NOT_AVAILABLE,
            Errors.FENCED_LEADER_EPOCH,
            Errors.UNKNOWN_LEADER_EPOCH,
            Errors.REPLICA_NOT_AVAILABLE);

    /** Returns a topic by name, or by id if the name is empty. */
    Optional<TopicImage> topic(String name, Uuid id) {
        return name == null || name.isEmpty() ? image.topic(id) : image.topic(name);
    }

    /** Returns whether a partition exists. */
    boolean has(String name, Uuid id, int partition) {
        return partition >= 0
                && topic(name, id)
                        .filter(topic -> partition < topic.partitionCount())
                        .isPresent();
    }

    /** Returns whether an error means that another broker leads a partition, or that the responding broker's metadata lags. */
    boolean hasMoved(String name, Uuid id, int partition, Errors error) {
        boolean unknown = error == Errors.UNKNOWN_TOPIC_OR_PARTITION || error == Errors.UNKNOWN_TOPIC_ID;
        return LEADER_MOVED.contains(error) || (unknown && has(name, id, partition));
    }

    /** Returns the leader of a partition, or {@link Routing#NO_BROKER} if it has none. */
    int leader(String name, Uuid id, int partition) {
        Optional<TopicImage> topic = topic(name, id);
        return topic.isEmpty() || partition < 0 || partition >= topic.get().partitionCount()
                ? self
                : alive(image.shardOf(topic.get(), partition).leader());
    }

    /**
     * Returns the leader epoch for a forwarded request. The client does not track leaders, so its epoch may be stale.
     *
     * @param known the client's epoch, or -1
     */
    int epoch(String name, Uuid id, int partition, int known) {
        if (known < 0 || !has(name, id, partition)) {
            return known;
        }
        return Math.max(known, LeaderEpochs.of(image, topic(name, id).orElseThrow(), partition));
    }

    /** Returns the coordinator of a key in an internal topic, or this broker if the topic does not exist yet. */
    int coordinator(String topicName, String key) {
        return image.topic(topicName)
                .map(topic -> alive(image.shardOf(topic, CoordinatorTopic.partitionOf(key, topic))
                        .leader()))
                .orElse(self);
    }

    /** Returns all unfenced brokers. */
    List<Integer> brokers() {
        return image.brokers().stream()
                .filter(broker -> !broker.fenced())
                .map(BrokerImage::id)
                .toList();
    }

    /** Returns the broker, or {@link Routing#NO_BROKER} if it is fenced or unknown. */
    int alive(int broker) {
        return image.broker(broker).filter(known -> !known.fenced()).isPresent() ? broker : Routing.NO_BROKER;
    }
}
