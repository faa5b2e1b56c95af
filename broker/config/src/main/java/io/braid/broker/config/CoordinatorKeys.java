package io.braid.broker.config;

import static io.braid.broker.config.ConfigKey.key;
import static io.braid.broker.config.ConfigType.integer;
import static io.braid.broker.config.ConfigType.listOf;
import static io.braid.broker.config.ConfigType.oneOf;
import static io.braid.broker.config.ConfigType.whole;

import java.util.List;

/** The keys of a node that its group coordinator reads. They have Kafka's names and defaults. */
public final class CoordinatorKeys {
    public static final ConfigKey<Integer> MIN_SESSION_TIMEOUT_MS = key(
            "group.min.session.timeout.ms",
            integer(1, Integer.MAX_VALUE),
            "6000",
            "ms",
            "Shortest session that a member of the classic protocol may ask for.");
    public static final ConfigKey<Integer> MAX_SESSION_TIMEOUT_MS = key(
            "group.max.session.timeout.ms",
            integer(1, Integer.MAX_VALUE),
            "1800000",
            "ms",
            "Longest session that a member of the classic protocol may ask for.");
    public static final ConfigKey<Integer> INITIAL_REBALANCE_DELAY_MS = key(
            "group.initial.rebalance.delay.ms",
            integer(0, 600_000),
            "3000",
            "ms",
            "How long the first rebalance of an empty group waits for further members.");
    public static final ConfigKey<Integer> MAX_SIZE = key(
            "group.max.size",
            integer(1, Integer.MAX_VALUE),
            "2147483647",
            "members",
            "Most members of a group of the classic protocol.");
    public static final ConfigKey<Integer> CONSUMER_SESSION_TIMEOUT_MS = key(
            "group.consumer.session.timeout.ms",
            integer(1, Integer.MAX_VALUE),
            "45000",
            "ms",
            "Silence after which a member of the consumer protocol is taken for dead; a group may override it.");
    public static final ConfigKey<Integer> CONSUMER_HEARTBEAT_INTERVAL_MS = key(
            "group.consumer.heartbeat.interval.ms",
            integer(1, Integer.MAX_VALUE),
            "5000",
            "ms",
            "Time between the heartbeats of a member of the consumer protocol; a group may override it.");
    public static final ConfigKey<Integer> CONSUMER_ASSIGNMENT_INTERVAL_MS = key(
                    "group.consumer.assignment.interval.ms",
                    integer(0, Integer.MAX_VALUE),
                    "1000",
                    "ms",
                    "Least time between two assignments of a group of the consumer protocol; what changes meanwhile goes"
                            + " into the next. A group may override it.")
            .atRunTime();
    public static final ConfigKey<Integer> CONSUMER_MIN_SESSION_TIMEOUT_MS = key(
            "group.consumer.min.session.timeout.ms",
            integer(1, Integer.MAX_VALUE),
            "45000",
            "ms",
            "Least session timeout that a group of the consumer protocol may set for itself.");
    public static final ConfigKey<Integer> CONSUMER_MAX_SESSION_TIMEOUT_MS = key(
            "group.consumer.max.session.timeout.ms",
            integer(1, Integer.MAX_VALUE),
            "60000",
            "ms",
            "Greatest session timeout that a group of the consumer protocol may set for itself.");
    public static final ConfigKey<Integer> CONSUMER_MIN_HEARTBEAT_INTERVAL_MS = key(
            "group.consumer.min.heartbeat.interval.ms",
            integer(1, Integer.MAX_VALUE),
            "5000",
            "ms",
            "Least heartbeat interval that a group of the consumer protocol may set for itself.");
    public static final ConfigKey<Integer> CONSUMER_MAX_HEARTBEAT_INTERVAL_MS = key(
            "group.consumer.max.heartbeat.interval.ms",
            integer(1, Integer.MAX_VALUE),
            "15000",
            "ms",
            "Greatest heartbeat interval that a group of the consumer protocol may set for itself.");
    public static final ConfigKey<Integer> CONSUMER_MIN_ASSIGNMENT_INTERVAL_MS = key(
            "group.consumer.min.assignment.interval.ms",
            integer(0, Integer.MAX_VALUE),
            "0",
            "ms",
            "Least assignment interval that a group of the consumer protocol may set for itself.");
    public static final ConfigKey<Integer> CONSUMER_MAX_ASSIGNMENT_INTERVAL_MS = key(
            "group.consumer.max.assignment.interval.ms",
            integer(0, Integer.MAX_VALUE),
            "15000",
            "ms",
            "Greatest assignment interval that a group of the consumer protocol may set for itself.");
    public static final ConfigKey<Integer> CONSUMER_MAX_SIZE = key(
            "group.consumer.max.size",
            integer(1, Integer.MAX_VALUE),
            "2147483647",
            "members",
            "Most members of a group of the consumer protocol.");
    public static final ConfigKey<List<String>> CONSUMER_ASSIGNORS = key(
            "group.consumer.assignors",
            listOf("a list of uniform, range", false, CoordinatorKeys::assignor),
            "uniform,range",
            "",
            "Assignors that groups of the consumer protocol may use; the first is the default.");
    public static final ConfigKey<String> CONSUMER_MIGRATION_POLICY = key(
            "group.consumer.migration.policy",
            oneOf("bidirectional", "upgrade", "downgrade", "disabled"),
            "bidirectional",
            "",
            "Whether a group becomes one of the consumer protocol when such a member joins, and a classic one when the"
                    + " last of them leaves.");
    public static final ConfigKey<Integer> OFFSETS_RETENTION_MINUTES = key(
            "offsets.retention.minutes",
            integer(1, Integer.MAX_VALUE),
            "10080",
            "minutes",
            "How long the committed offsets of an empty group stay.");
    public static final ConfigKey<Long> OFFSETS_CHECK_INTERVAL_MS = key(
            "offsets.retention.check.interval.ms",
            whole(1, Long.MAX_VALUE),
            "600000",
            "ms",
            "Time between two looks for offsets past their retention.");
    public static final ConfigKey<Integer> OFFSET_METADATA_MAX_BYTES = key(
            "offset.metadata.max.bytes",
            integer(0, 1 << 20),
            "4096",
            "characters",
            "Longest text that a client may keep with an offset; Kafka counts characters too, whatever the name says.");
    public static final ConfigKey<Integer> OFFSETS_TOPIC_PARTITIONS = key(
            "offsets.topic.num.partitions",
            integer(1, 10_000),
            "50",
            "partitions",
            "Partitions of __consumer_offsets when it is made; a group belongs to one of them.");
    public static final ConfigKey<Integer> OFFSETS_TOPIC_REPLICATION_FACTOR = key(
            "offsets.topic.replication.factor",
            integer(-1, Short.MAX_VALUE),
            "-1",
            "replicas",
            "Replicas of __consumer_offsets when it is made. -1: one on each broker, up to 3.");

    public static final ConfigKey<Integer> STATE_MAX_HEAP_PERCENT = key(
            "coordinator.state.max.heap.percent",
            integer(1, 90),
            "25",
            "% of the heap",
            "Memory for the groups, committed offsets and transactional ids that this broker coordinates. Beyond it,"
                    + " requests that add state are rejected.");

    public static final ConfigKey<Integer> LOAD_MAX_HEAP_PERCENT = key(
            "coordinator.load.max.heap.percent",
            integer(1, 90),
            "60",
            "% of the heap",
            "Memory up to which the coordinators load stored state after a start or a failover; never less than"
                    + " coordinator.state.max.heap.percent. A coordinator partition that does not fit stays on disk and"
                    + " is unavailable.");

    private CoordinatorKeys() {}

    private static String assignor(String name) {
        ConfigType.require(name.equals("uniform") || name.equals("range"));
        return name;
    }
}
