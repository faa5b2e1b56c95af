package io.braid.broker.coordinator;

import io.braid.broker.handler.InternalTopicCreator;
import io.braid.broker.handler.MetadataSource;
import io.braid.controller.PoolPolicy;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/**
 * The internal topic of a coordinator. Maps keys to partitions and their leaders, and creates the topic on first use.
 * Thread-safe.
 */
public final class CoordinatorTopic {

    /**
     * The settings with which the topic is created.
     *
     * @param replicationFactor -1 for the number of brokers, up to 3
     */
    public record TopicSpec(int partitions, int replicationFactor, PoolPolicy policy) {}

    private final String name;
    private final MetadataSource metadata;
    private final InternalTopicCreator creator;

    public CoordinatorTopic(String name, MetadataSource metadata, TopicSpec settings) {
        this.name = name;
        this.metadata = metadata;
        this.creator = new InternalTopicCreator(
                name, settings.partitions(), settings.replicationFactor(), settings.policy(), metadata);
    }

    /** Returns the partition of a key, using the same hash as Kafka. */
    public static int partitionOf(String key, TopicImage topic) {
        return Utils.abs(key.hashCode()) % topic.partitionCount();
    }

    /** Finds the coordinator of each key for clients of a listener. Creates the topic if necessary. */
    public CompletableFuture<List<Coordinator>> find(List<String> keys, String listener) {
        return creator.ensure().thenApply(error -> {
            ClusterImage image = metadata.image();
            Optional<TopicImage> topic = image.topic(name);
            List<Coordinator> found = new ArrayList<>();
            for (String key : keys) {
                found.add(
                        topic.isEmpty()
                                ? Coordinator.failed(Errors.COORDINATOR_NOT_AVAILABLE)
                                : find(image, topic.get(), key, listener));
            }
            return found;
        });
    }

    private static Coordinator find(ClusterImage image, TopicImage topic, String key, String listener) {
        int leader = image.shardOf(topic, partitionOf(key, topic)).leader();
        return image.broker(leader)
                .filter(broker -> !broker.fenced())
                .flatMap(broker -> endpoint(broker, listener))
                .orElseGet(() -> Coordinator.failed(Errors.COORDINATOR_NOT_AVAILABLE));
    }

    private static Optional<Coordinator> endpoint(BrokerImage broker, String listener) {
        return broker.endpoint(listener).map(at -> new Coordinator(Errors.NONE, broker.id(), at.host(), at.port()));
    }
}
