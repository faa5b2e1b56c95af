package io.braid.broker.mqtt;

import io.braid.broker.config.key.MqttTopicNames;
import io.braid.broker.handler.Futures;
import io.braid.broker.reader.Fetched;
import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;
import io.braid.image.CreationStamps;
import io.braid.image.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** Creates the topics that the listener needs, and finds them. Thread-safe. */
final class MqttTopics {
    /** A session has a position in each partition. */
    private static final int MAX_PARTITIONS = 1_024;

    private static final int SESSION_PARTITIONS = 8;

    /** Large enough for the largest session, and for a retained message with its headers. */
    private static final Map<String, String> STATE = Map.of(
            "cleanup.policy", "compact",
            "key.index", "true",
            "key.partitioner", "murmur2",
            "message.timestamp.type", "CreateTime",
            "max.message.bytes", Integer.toString(Fetched.MAX_BYTES));

    /** The partitioner rejects added partitions, which would reorder the messages of a name. */
    private static final Map<String, String> MESSAGES = Map.of("key.index", "true", "key.partitioner", "murmur2");

    private final MqttServices services;
    private final List<String> names = new ArrayList<>(List.of(MqttTopicNames.SESSIONS));
    private CompletableFuture<?> creating = CompletableFuture.completedFuture(null); // guarded by this

    MqttTopics(MqttServices services, NameRoutes routes) {
        this.services = services;
        routes.topics().forEach(topic -> names.addAll(List.of(topic, MqttTopicNames.retained(topic))));
    }

    /** Completes on any thread once all topics exist. */
    CompletableFuture<?> ensure() {
        ClusterImage image = services.metadata().image();
        if (image.metadataVersion() < MetadataVersion.MQTT) {
            return unavailable("MQTT needs metadata.version " + MetadataVersion.MQTT + "; raise the cluster's level");
        }
        List<String> missing = new ArrayList<>(0);
        for (String name : names) {
            Optional<TopicImage> topic = image.topic(name);
            if (topic.isPresent()
                    ? topic.get().isMirrored() && name.equals(MqttTopicNames.SESSIONS)
                    : image.mirrorLinks().stream().anyMatch(link -> link.selects(name))) {
                return unavailable(
                        "a mirror link copies topic " + name + "; connect to its source, or promote the link");
            } else if (topic.isEmpty()) {
                missing.add(name);
            }
        }
        return missing.isEmpty() ? CompletableFuture.completedFuture(null) : create(missing);
    }

    private static CompletableFuture<?> unavailable(String message) {
        return CompletableFuture.failedFuture(Reason.BUSY.because(message));
    }

    private synchronized CompletableFuture<?> create(List<String> missing) {
        if (creating.isDone()) {
            creating = Futures.all(missing.stream().map(this::create).toList());
        }
        return creating;
    }

    private CompletableFuture<Void> create(String name) {
        return services.topics()
                .create(
                        name,
                        name.equals(MqttTopicNames.SESSIONS) ? SESSION_PARTITIONS : 1,
                        MqttTopicNames.isState(name) ? STATE : MESSAGES)
                .thenAccept(result -> {
                    if (!result.ok() && result.error() != Errors.TOPIC_ALREADY_EXISTS) {
                        throw Reason.BUSY.because("cannot create topic " + name + ": " + result.message());
                    }
                });
    }

    static TopicImage find(ClusterImage image, String name) {
        return image.topic(name).orElseThrow(() -> Reason.BUSY.because("topic " + name + " does not exist; reconnect"));
    }

    static void checkSubscribable(TopicImage topic) {
        if (topic.partitionCount() > MAX_PARTITIONS || topic.isView()) {
            throw Reason.NOT_ACCEPTED.because("subscribers need a topic with at most " + MAX_PARTITIONS
                    + " partitions that is not a view, unlike " + topic.name() + "; see mqtt.routes");
        }
    }

    /**
     * Returns whether a stored id refers to a topic or to an original of it. A restored topic and the copy of a copy do not know
     * their first id, so they continue any earlier topic of their name.
     */
    static boolean isSame(TopicImage topic, Uuid id) {
        Uuid origin = topic.mirror().isPresent() ? topic.sourceId() : topic.id();
        return id.equals(topic.id()) || id.equals(origin) || CreationStamps.of(origin) == 0;
    }
}
