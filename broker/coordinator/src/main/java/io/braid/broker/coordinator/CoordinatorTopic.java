package io.braid.broker.coordinator;

import io.braid.broker.handler.MetadataSource;
import io.braid.controller.Command;
import io.braid.controller.NewTopic;
import io.braid.controller.PoolPolicy;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.Configs;
import io.braid.image.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The internal topic of a coordinator. Maps keys to partitions and their leaders, and creates the topic on first use.
 * Thread-safe.
 */
public final class CoordinatorTopic {
    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorTopic.class);

    /**
     * The settings with which the topic is created.
     *
     * @param replicationFactor -1 for the number of brokers, up to 3
     */
    public record TopicSpec(int partitions, int replicationFactor, PoolPolicy policy) {}

    private final String name;
    private final MetadataSource metadata;
    private final TopicSpec settings;
    private final AtomicReference<CompletableFuture<Errors>> creating = new AtomicReference<>();

    public CoordinatorTopic(String name, MetadataSource metadata, TopicSpec settings) {
        this.name = name;
        this.metadata = metadata;
        this.settings = settings;
    }

    /** Returns the partition of a key, using the same hash as Kafka. */
    public static int partitionOf(String key, TopicImage topic) {
        return Utils.abs(key.hashCode()) % topic.partitionCount();
    }

    /** Finds the coordinator of each key for clients of a listener. Creates the topic if necessary. */
    public CompletableFuture<List<Coordinator>> find(List<String> keys, String listener) {
        return ensure().thenApply(error -> {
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

    /**
     * Completes with NONE once the topic exists, or with the error if creation fails. Concurrent calls share one
     * attempt.
     */
    private CompletableFuture<Errors> ensure() {
        if (metadata.image().topic(name).isPresent()) {
            return CompletableFuture.completedFuture(Errors.NONE);
        }
        CompletableFuture<Errors> mine = new CompletableFuture<>();
        CompletableFuture<Errors> inFlight = creating.compareAndExchange(null, mine);
        if (inFlight != null) {
            return inFlight;
        }
        NewTopic topic = new NewTopic(
                Uuid.randomUuid(),
                name,
                settings.partitions(),
                settings.replicationFactor(),
                true,
                true,
                Configs.of(Map.of("cleanup.policy", "compact")));
        var unused = metadata.submit(new Command.CreateTopics(List.of(topic), settings.policy(), false))
                .whenComplete((result, thrown) -> {
                    Errors error = thrown != null
                            ? Errors.COORDINATOR_NOT_AVAILABLE
                            : result.error() != Errors.NONE
                                    ? result.error()
                                    : result.items().get(0).error();
                    boolean exists = error == Errors.NONE || error == Errors.TOPIC_ALREADY_EXISTS;
                    if (!exists) {
                        LOG.warn("event=coordinator_topic_not_created topic={} error={}", name, error);
                    }
                    creating.set(null);
                    mine.complete(exists ? Errors.NONE : error);
                });
        return mine;
    }
}
