package io.braid.broker.config;

import static io.braid.broker.config.ConfigKey.key;
import static io.braid.broker.config.ConfigType.whole;

/** The keys of a rule for topics whose names begin alike: those of a topic, and how such topics come and go. */
public final class RuleKeys {
    /** Whether a client's first look at a topic creates it. */
    public static final ConfigKey<Boolean> AUTO_CREATE = key(
                    "auto.create.topics.enable",
                    TopicDefaultKeys.AUTO_CREATE_TOPICS.type(),
                    "",
                    "",
                    "Whether asking for a topic that does not exist creates it, for clients that want this.")
            .defaultFrom(TopicDefaultKeys.AUTO_CREATE_TOPICS);

    /** Partitions of a topic whose creator does not say. */
    public static final ConfigKey<Integer> PARTITIONS = key(
                    "num.partitions",
                    TopicDefaultKeys.NUM_PARTITIONS.type(),
                    "",
                    "partitions",
                    "Partitions of a topic that is created without a number.")
            .defaultFrom(TopicDefaultKeys.NUM_PARTITIONS);

    /** Replicas of a topic whose creator does not say. */
    public static final ConfigKey<Integer> REPLICAS = key(
                    "default.replication.factor",
                    TopicDefaultKeys.DEFAULT_REPLICATION_FACTOR.type(),
                    "",
                    "replicas",
                    "Replicas of a topic that is created without a number.")
            .defaultFrom(TopicDefaultKeys.DEFAULT_REPLICATION_FACTOR);

    /** Whether empty topics are deleted, and when. */
    public static final ConfigKey<Long> EMPTY_RETENTION_MS = key(
            "empty.topic.retention.ms",
            whole(-1, Long.MAX_VALUE),
            "-1",
            "ms",
            "How long a topic without records stays; -1 keeps it.");

    static final ConfigTable OWN = ConfigTable.builder("rule")
            .section(
                    "Topics that come and go",
                    "A rule takes these keys and all of a topic. Its name is a prefix with a star: `devices.*`.",
                    AUTO_CREATE,
                    PARTITIONS,
                    REPLICAS,
                    EMPTY_RETENTION_MS)
            .build();

    public static final ConfigTable TABLE = OWN.and(TopicKeys.TABLE);

    private RuleKeys() {}
}
