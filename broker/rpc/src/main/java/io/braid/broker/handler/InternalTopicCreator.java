package io.braid.broker.handler;

import io.braid.controller.Command;
import io.braid.controller.NewTopic;
import io.braid.controller.PoolPolicy;
import io.braid.image.config.Configs;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates an internal topic on first use. Thread-safe. */
public final class InternalTopicCreator {
    private static final Logger LOG = LoggerFactory.getLogger(InternalTopicCreator.class);

    private final String name;
    private final int partitions;
    private final int replicationFactor;
    private final Configs configs;
    private final PoolPolicy policy;
    private final MetadataSource metadata;
    private final AtomicReference<CompletableFuture<Errors>> creating = new AtomicReference<>();

    /** @param replicationFactor -1 for the number of brokers, up to 3 */
    public InternalTopicCreator(
            String name, int partitions, int replicationFactor, PoolPolicy policy, MetadataSource metadata) {
        this(name, partitions, replicationFactor, Map.of("cleanup.policy", "compact"), policy, metadata);
    }

    public InternalTopicCreator(
            String name,
            int partitions,
            int replicationFactor,
            Map<String, String> configs,
            PoolPolicy policy,
            MetadataSource metadata) {
        this.configs = Configs.of(configs);
        this.name = name;
        this.partitions = partitions;
        this.replicationFactor = replicationFactor;
        this.policy = policy;
        this.metadata = metadata;
    }

    /**
     * Completes with NONE once the topic exists, or with the error if creation fails. Concurrent calls share one
     * attempt.
     */
    public CompletableFuture<Errors> ensure() {
        if (metadata.image().topic(name).isPresent()) {
            return CompletableFuture.completedFuture(Errors.NONE);
        }
        CompletableFuture<Errors> mine = new CompletableFuture<>();
        CompletableFuture<Errors> inFlight = creating.compareAndExchange(null, mine);
        if (inFlight != null) {
            return inFlight;
        }
        NewTopic topic =
                new NewTopic(metadata.runtime().randomUuid(), name, partitions, replicationFactor, true, true, configs);
        var unused = metadata.submit(new Command.CreateTopics(List.of(topic), policy, false))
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
