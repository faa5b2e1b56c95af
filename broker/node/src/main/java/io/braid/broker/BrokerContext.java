package io.braid.broker;

import io.braid.broker.audit.AuditedAuthorizer;
import io.braid.broker.config.MemoryPlan;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.TopicSettings;
import io.braid.broker.config.TopicSettingsCache;
import io.braid.broker.config.key.TopicKeys;
import io.braid.broker.config.value.ConfigValues;
import io.braid.broker.coordinator.CoordinatorLog;
import io.braid.broker.coordinator.ShardCoordinatorLog;
import io.braid.broker.metrics.NodeMetrics;
import io.braid.broker.replication.PeerCalls;
import io.braid.broker.resource.ClientMemory;
import io.braid.broker.resource.HeapShares;
import io.braid.broker.resource.RequestPools;
import io.braid.broker.schema.registry.Registry;
import io.braid.broker.shard.Shards;
import io.braid.broker.shard.directory.LogDirectories;
import io.braid.controller.PoolPolicy;
import io.braid.image.TopicImage;
import io.braid.log.config.Durability;
import io.braid.protocol.runtime.NodeRuntime;
import java.time.Duration;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;

/** The services that most of a broker's components use. Thread-safe. */
record BrokerContext(
        NodeRuntime runtime,
        NodeConfig config,
        SessionMetadata metadata,
        TopicSettingsCache topicSettings,
        AuditedAuthorizer authorizer,
        Shards shards,
        LogDirectories logs,
        PeerCalls peers,
        RequestPools pools,
        Registry schemas,
        HeapShares heap,
        MemoryPlan memory,
        ClientMemory clients,
        NodeMetrics metrics) {
    int id() {
        return config.node().nodeId();
    }

    ConfigValues values() {
        return config.values();
    }

    TopicSettings settings(TopicImage topic) {
        return topicSettings.of(metadata.image(), topic);
    }

    Durability durability(TopicImage topic) {
        return settings(topic).acksAll();
    }

    /** Requires only one replica for a deleted topic. */
    Durability durability(Uuid topicId) {
        return metadata.image().topic(topicId).map(this::durability).orElse(Durability.replicated(1));
    }

    /**
     * Returns the conditions for the state of transactions and queues. As in Kafka, the broker's
     * {@code min.insync.replicas} cannot lower them below the default, but the topic's own setting can.
     */
    Durability stateDurability(TopicImage topic) {
        boolean overridden = topic.configs().containsKey(TopicKeys.MIN_INSYNC_REPLICAS.name());
        return overridden ? durability(topic) : durability(topic).atLeastDefault();
    }

    /** Returns the log of a partition of an internal topic. */
    CoordinatorLog coordinatorLog(TopicImage topic, int partition, Function<TopicImage, Durability> durability) {
        return new ShardCoordinatorLog(
                shards,
                topic,
                partition,
                () -> metadata.image().topic(topic.name()).orElse(topic),
                durability,
                pools.coldReads());
    }

    PoolPolicy internalPools() {
        return new PoolPolicy(config.quorum().shardsPerPool(), PoolPolicy.DEFAULT.minBrokers());
    }

    /** Returns whether the controllers have acknowledged a heartbeat within the session timeout. */
    boolean hasLiveSession() {
        return metadata.session()
                .isAcknowledgedWithin(Duration.ofMillis(config.quorum().sessionTimeoutMs()));
    }

    /** Returns whether a metadata version was the newest so recently that this broker's session cannot have timed out. */
    boolean isRecent(long version) {
        // The controllers fence a silent broker once its heartbeat is 1,250 ms overdue.
        long recentMs = Math.min(
                config.quorum().heartbeatIntervalMs() + 1_000, config.quorum().sessionTimeoutMs());
        return metadata.session().wasCurrentWithin(version, recentMs);
    }
}
