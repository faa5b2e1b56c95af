package io.braid.broker.config.key;

import static io.braid.broker.config.value.ConfigKey.declaredIn;
import static io.braid.broker.config.value.ConfigKey.key;
import static io.braid.broker.config.value.ConfigTable.section;
import static io.braid.broker.config.value.ConfigType.longInteger;

import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigProblem;
import io.braid.broker.config.value.ConfigTable;
import java.util.Optional;

/** The keys of a prefix rule: all topic keys, plus the keys that control topic creation and deletion. */
public final class RuleKeys {
    public static final ConfigKey<Boolean> AUTO_CREATE = TopicDefaultKeys.AUTO_CREATE_TOPICS.overriddenBy(
            "auto.create.topics.enable",
            "Whether a request for a topic that does not exist creates it, if the client allows automatic"
                    + " creation.");

    public static final ConfigKey<Integer> PARTITIONS = TopicDefaultKeys.NUM_PARTITIONS.overriddenBy(
            "num.partitions", "The number of partitions for a topic that is created without a partition count.");

    public static final ConfigKey<Integer> REPLICAS = TopicDefaultKeys.DEFAULT_REPLICATION_FACTOR.overriddenBy(
            "default.replication.factor", "The replication factor for a topic that is created without one.");

    public static final ConfigKey<Long> EMPTY_RETENTION_MS = key(
            "empty.topic.retention.ms",
            longInteger(-1, Long.MAX_VALUE).in("ms"),
            "-1",
            "The time after which a topic without records is deleted. The value -1 keeps empty topics.");

    public static final ConfigTable OWN = ConfigTable.of(
            "rule",
            section(
                    "Topic creation and deletion",
                    "A rule accepts these keys and all topic keys. Its name is a prefix followed by an asterisk,"
                            + " such as `devices.*`.",
                    declaredIn(RuleKeys.class)));

    public static final ConfigTable TABLE = OWN.and(TopicKeys.TABLE);

    private RuleKeys() {}

    /** Validates a rule's setting. The controller decides elections without reading the names of a shard's topics. */
    public static Optional<ConfigProblem> check(String name, String value) {
        return name.equals(TopicKeys.UNCLEAN_LEADER_ELECTION.name()) && Boolean.parseBoolean(value.trim())
                ? Optional.of(new ConfigProblem(name, value, "cannot be enabled in a rule; enable it for each topic"))
                : TABLE.check(name, value);
    }
}
