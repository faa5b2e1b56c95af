package io.braid.broker.queue.deadletter;

import io.braid.broker.config.BrokerConfigs;
import io.braid.broker.config.DynamicConfigs;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.TopicConfigs;
import io.braid.broker.config.key.ShareGroupKeys;
import io.braid.broker.config.key.TopicKeys;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.topic.TopicCreator;
import io.braid.broker.topic.TopicDefaults;
import io.braid.controller.PoolPolicy;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.protocol.Principal;
import io.braid.protocol.keys.KeyPartitioner;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.protocol.Errors;

/** Decides whether a topic may receive dead letters, and creates a missing one if the broker allows it. Thread-safe. */
public final class DeadLetterPolicy {
    private static final ConfigKey<Boolean> OPT_IN = TopicKeys.DEAD_LETTER_GROUP_ENABLE;

    private final int nodeId;
    private final MetadataSource metadata;
    private final BrokerConfigs brokerConfigs;
    private final TopicConfigs topicConfigs;
    private final TopicCreator creator;

    public DeadLetterPolicy(NodeConfig config, MetadataSource metadata) {
        this.nodeId = config.node().nodeId();
        this.metadata = metadata;
        this.brokerConfigs = new BrokerConfigs(config.values());
        this.topicConfigs = new TopicConfigs(config.values());
        PoolPolicy pools =
                new PoolPolicy(config.quorum().shardsPerPool(), config.quorum().minBrokersForPool());
        this.creator = new TopicCreator(nodeId, metadata, topicConfigs, TopicDefaults.of(config), pools);
    }

    /** Returns the topic. If this call creates it for {@code user}, it notifies {@code onCreated}. */
    CompletableFuture<TopicImage> resolve(String name, Principal user, Consumer<TopicImage> onCreated) {
        ClusterImage image = metadata.image();
        DynamicConfigs dynamic = DynamicConfigs.of(image, nodeId);
        String prefix = brokerConfigs.effective(ShareGroupKeys.DEAD_LETTER_PREFIX, dynamic);
        if (!name.startsWith(prefix)) {
            return rejected(
                    name,
                    "does not start with " + prefix + "; use another topic, or change "
                            + ShareGroupKeys.DEAD_LETTER_PREFIX.name());
        }
        Optional<TopicImage> topic = image.topic(name);
        if (topic.isPresent()) {
            return check(image, topic.get());
        }
        if (!brokerConfigs.effective(ShareGroupKeys.DEAD_LETTER_AUTO_CREATE, dynamic)) {
            return rejected(
                    name,
                    "does not exist; create it with " + OPT_IN.name() + "=true, or set "
                            + ShareGroupKeys.DEAD_LETTER_AUTO_CREATE.name() + "=true");
        }
        if (image.mirrorLinks().stream().anyMatch(link -> link.selects(name))) {
            return rejected(name, "does not exist, and a mirror link selects its name; use another topic");
        }
        return create(name, user, onCreated);
    }

    private CompletableFuture<TopicImage> create(String name, Principal user, Consumer<TopicImage> onCreated) {
        Map<String, String> configs =
                Map.of(OPT_IN.name(), "true", TopicKeys.CLEANUP.name(), TopicConfig.CLEANUP_POLICY_DELETE);
        return creator.createWithDefaults(user, name, configs).thenCompose(result -> {
            ClusterImage image = metadata.image(); // another broker may have created the topic first
            image.topic(name).filter(topic -> result.ok()).ifPresent(onCreated);
            return image.topic(name)
                    .map(topic -> check(image, topic))
                    .orElseGet(
                            () -> rejected(name, "could not be created (" + result.error() + "): " + result.message()));
        });
    }

    private CompletableFuture<TopicImage> check(ClusterImage image, TopicImage topic) {
        DynamicConfigs dynamic = DynamicConfigs.of(image, nodeId);
        if (topic.isView()) {
            return rejected(topic.name(), "is a view, which is read-only; use another topic");
        }
        if (topic.isMirrored()) {
            return rejected(topic.name(), "is mirrored, and therefore read-only; promote it, or use another topic");
        }
        if (topicConfigs.settings(image.settings(topic), dynamic).compact()) {
            return rejected(topic.name(), "is compacted, which would lose dead letters; set cleanup.policy=delete");
        }
        if (topic.partitionCount() > 1 && topic.keyPlacement().hasHomes()) {
            return rejected(
                    topic.name(),
                    "has " + KeyPartitioner.CONFIG
                            + ", but dead letters follow their source partition; remove the setting");
        }
        return topicConfigs.effective(OPT_IN, image.settings(topic), dynamic)
                ? CompletableFuture.completedFuture(topic)
                : rejected(topic.name(), "does not accept dead letters; set " + OPT_IN.name() + "=true on it");
    }

    private static CompletableFuture<TopicImage> rejected(String name, String problem) {
        return CompletableFuture.failedFuture(
                Errors.INVALID_CONFIG.exception("the dead-letter topic " + name + " " + problem));
    }
}
