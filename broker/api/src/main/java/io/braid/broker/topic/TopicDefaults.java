package io.braid.broker.topic;

import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.key.RuleKeys;
import io.braid.broker.config.key.TopicDefaultKeys;
import io.braid.broker.config.value.ConfigValues;
import io.braid.controller.NewTopic;
import io.braid.image.PrefixRules;
import io.braid.image.config.Configs;
import org.apache.kafka.common.internals.Topic;

/**
 * The defaults and limits of a new topic. Immutable.
 *
 * @param partitions {@code num.partitions}, or {@link #CLUSTER_DEFAULT} if it is not set
 * @param replicationFactor {@code default.replication.factor}, or {@link #CLUSTER_DEFAULT} if it is not set
 * @param maxPartitions {@code max.topic.partitions}, the limit per topic
 */
public record TopicDefaults(int partitions, int replicationFactor, int maxPartitions) {

    /** Selects the controllers' default. */
    public static final int CLUSTER_DEFAULT = NewTopic.DEFAULT_COUNT;

    /** Returns these defaults, overridden by the prefix rules for a topic name. */
    public TopicDefaults under(PrefixRules rules, String name) {
        Configs set = Topic.isInternal(name) ? Configs.EMPTY : rules.settings(name, Configs.EMPTY);
        String ruledPartitions = set.get(RuleKeys.PARTITIONS.name());
        String ruledReplicas = set.get(RuleKeys.REPLICAS.name());
        return ruledPartitions == null && ruledReplicas == null
                ? this
                : new TopicDefaults(
                        ruledPartitions == null
                                ? partitions
                                : Math.min(
                                        maxPartitions,
                                        RuleKeys.PARTITIONS.type().parse(ruledPartitions)),
                        ruledReplicas == null
                                ? replicationFactor
                                : RuleKeys.REPLICAS.type().parse(ruledReplicas),
                        maxPartitions);
    }

    public TopicDefaults {
        if ((partitions < 1 && partitions != CLUSTER_DEFAULT)
                || maxPartitions < 1
                || (replicationFactor < 1 && replicationFactor != CLUSTER_DEFAULT)) {
            throw new IllegalArgumentException("partitions=" + partitions + " replicationFactor=" + replicationFactor
                    + " maxPartitions=" + maxPartitions);
        }
    }

    /** Returns the defaults that a node's configuration sets. */
    public static TopicDefaults of(NodeConfig node) {
        NodeConfig.Topics topics = node.topics();
        ConfigValues given = node.values();
        return new TopicDefaults(
                given.isSet(TopicDefaultKeys.NUM_PARTITIONS.name()) ? topics.numPartitions() : CLUSTER_DEFAULT,
                given.isSet(TopicDefaultKeys.DEFAULT_REPLICATION_FACTOR.name())
                        ? topics.defaultReplicationFactor()
                        : CLUSTER_DEFAULT,
                topics.maxPartitions());
    }
}
