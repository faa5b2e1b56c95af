package io.braid.controller;

import io.braid.image.Configs;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.Uuid;

/**
 * A topic to create.
 *
 * @param id a random id, chosen by the proposer
 * @param partitionCount the count, or from metadata.version 4 on, {@link #DEFAULT_COUNT} for the controller's
 *     default
 * @param replicationFactor the factor, or {@link #DEFAULT_COUNT} for one replica per broker up to 3, in which case
 *     the topic gains replicas as brokers join
 * @param compacted whether the effective cleanup policy includes compaction; together with {@code internal},
 *     determines the pool class
 * @param configs the topic-level configs, which the broker has validated
 * @param assignment the replicas of each partition, or empty if the controller places them
 */
public record NewTopic(
        Uuid id,
        String name,
        int partitionCount,
        int replicationFactor,
        boolean internal,
        boolean compacted,
        Configs configs,
        List<List<Integer>> assignment) {
    /** Selects the cluster's default. */
    public static final int DEFAULT_COUNT = -1;

    public NewTopic {
        Objects.requireNonNull(id);
        Objects.requireNonNull(name);
        Objects.requireNonNull(configs);
        assignment = List.copyOf(assignment);
    }

    public NewTopic(
            Uuid id,
            String name,
            int partitionCount,
            int replicationFactor,
            boolean internal,
            boolean compacted,
            Configs configs) {
        this(id, name, partitionCount, replicationFactor, internal, compacted, configs, List.of());
    }

    public NewTopic withAssignment(List<List<Integer>> lists) {
        return new NewTopic(id, name, partitionCount, replicationFactor, internal, compacted, configs, lists);
    }

    NewTopic withId(Uuid newId) {
        return new NewTopic(newId, name, partitionCount, replicationFactor, internal, compacted, configs, assignment);
    }

    NewTopic withPartitions(int count) {
        return new NewTopic(id, name, count, replicationFactor, internal, compacted, configs, assignment);
    }

    /** Creates an ordinary topic, which is compacted if its own configs enable compaction. */
    public static NewTopic of(
            Uuid id, String name, int partitionCount, int replicationFactor, Map<String, String> configs) {
        boolean compacted = configs.getOrDefault("cleanup.policy", "").contains("compact");
        return new NewTopic(id, name, partitionCount, replicationFactor, false, compacted, Configs.of(configs));
    }
}
