package io.braid.broker.config.key;

import static io.braid.broker.config.value.ConfigKey.key;
import static io.braid.broker.config.value.ConfigType.checked;
import static io.braid.broker.config.value.ConfigType.integer;
import static io.braid.broker.config.value.ConfigType.listOf;
import static io.braid.broker.config.value.ConfigType.longInteger;
import static io.braid.broker.config.value.ConfigType.oneOf;

import io.braid.broker.config.value.ConfigKey;
import io.braid.protocol.memory.MemoryShare;
import java.util.List;
import java.util.Set;

/** The node keys for the group coordinator. They have Kafka's names and defaults. */
public final class CoordinatorKeys {
    public static final ConfigKey<Integer> MIN_SESSION_TIMEOUT_MS = key(
            "group.min.session.timeout.ms",
            integer(1, Integer.MAX_VALUE).in("ms"),
            "6000",
            "The minimum session timeout that a member of a classic group may request.");
    public static final ConfigKey<Integer> MAX_SESSION_TIMEOUT_MS = key(
            "group.max.session.timeout.ms",
            integer(1, Integer.MAX_VALUE).in("ms"),
            "1800000",
            "The maximum session timeout that a member of a classic group may request.");
    public static final ConfigKey<Integer> INITIAL_REBALANCE_DELAY_MS = key(
            "group.initial.rebalance.delay.ms",
            integer(0, 600_000).in("ms"),
            "3000",
            "The time that the coordinator waits for more members to join an empty group before the first"
                    + " rebalance.");
    public static final ConfigKey<Integer> MAX_SIZE = key(
            "group.max.size",
            integer(1, Integer.MAX_VALUE).in("members"),
            "2147483647",
            "The maximum number of members in a classic group.");
    public static final ConfigKey<Integer> CONSUMER_SESSION_TIMEOUT_MS = key(
            "group.consumer.session.timeout.ms",
            integer(1, Integer.MAX_VALUE).in("ms"),
            "45000",
            "The session timeout for the consumer protocol. The coordinator removes a member that sends"
                    + " no heartbeat for this long. A group can override the value.");
    public static final ConfigKey<Integer> CONSUMER_HEARTBEAT_INTERVAL_MS = key(
            "group.consumer.heartbeat.interval.ms",
            integer(1, Integer.MAX_VALUE).in("ms"),
            "5000",
            "The heartbeat interval for members that use the consumer protocol. A group can override the value.");
    public static final ConfigKey<Integer> CONSUMER_ASSIGNMENT_INTERVAL_MS = key(
                    "group.consumer.assignment.interval.ms",
                    integer(0, Integer.MAX_VALUE).in("ms"),
                    "1000",
                    "The minimum time between two assignments in a group that uses the consumer protocol. Changes"
                            + " during this time are included in the next assignment. A group can override the value.")
            .atRunTime();
    public static final ConfigKey<Integer> CONSUMER_MAX_SIZE = key(
            "group.consumer.max.size",
            integer(1, Integer.MAX_VALUE).in("members"),
            "2147483647",
            "The maximum number of members in a group that uses the consumer protocol.");
    public static final ConfigKey<List<String>> CONSUMER_ASSIGNORS = key(
            "group.consumer.assignors",
            listOf("a list of uniform, range", false, checked(Set.of("uniform", "range")::contains)),
            "uniform,range",
            "The server-side assignors available to groups that use the consumer protocol. The first one"
                    + " is the default.");
    public static final ConfigKey<String> CONSUMER_MIGRATION_POLICY = key(
            "group.consumer.migration.policy",
            oneOf("bidirectional", "upgrade", "downgrade", "disabled"),
            "bidirectional",
            "The allowed conversions between group protocols. An upgrade converts a classic group when a"
                    + " member that uses the consumer protocol joins. A downgrade converts it back when the last"
                    + " such member leaves.");
    public static final ConfigKey<Integer> OFFSETS_RETENTION_MINUTES = key(
            "offsets.retention.minutes",
            integer(1, Integer.MAX_VALUE).in("minutes"),
            "10080",
            "The time for which the committed offsets of an empty group are retained.");
    public static final ConfigKey<Long> OFFSETS_CHECK_INTERVAL_MS = key(
            "offsets.retention.check.interval.ms",
            longInteger(1, Long.MAX_VALUE).in("ms"),
            "600000",
            "The interval at which the coordinator checks for expired offsets.");
    public static final ConfigKey<Integer> OFFSET_METADATA_MAX_BYTES = key(
            "offset.metadata.max.bytes",
            integer(0, 1 << 20).in("characters"),
            "4096",
            "The maximum length of the metadata string in an offset commit. Despite the name, the limit"
                    + " counts characters, as in Kafka.");
    public static final ConfigKey<Integer> OFFSETS_TOPIC_PARTITIONS = key(
            "offsets.topic.num.partitions",
            integer(1, 10_000).in("partitions"),
            "50",
            "The number of partitions with which __consumer_offsets is created. Each group is assigned to"
                    + " one partition.");
    public static final ConfigKey<Integer> OFFSETS_TOPIC_REPLICATION_FACTOR = key(
            "offsets.topic.replication.factor",
            integer(-1, Short.MAX_VALUE).in("replicas"),
            "-1",
            "The replication factor with which __consumer_offsets is created. The value -1 means one"
                    + " replica per broker, up to 3.");

    public static final ConfigKey<Long> OFFSETS_MAX_DISK_BYTES = key(
            "offsets.max.disk.bytes",
            longInteger(1, Long.MAX_VALUE).in("bytes"),
            "17179869184",
            "The disk limit for the files in which this broker keeps the offsets of topics where a group has more than"
                    + " 64, at about 15 bytes per offset plus its metadata. Above the limit, new offsets of such topics are"
                    + " rejected. The log of __consumer_offsets is not included.");

    public static final ConfigKey<Integer> STATE_MAX_HEAP_PERCENT = key(
            "coordinator.state.max.heap.percent",
            integer(1, 90).in("% of the heap"),
            MemoryShare.COORDINATORS.defaultPercent(),
            "The memory limit for the groups, committed offsets and transactional ids that this broker"
                    + " coordinates. Offsets on disk count with about one bit each. Above the limit, requests that add"
                    + " state are rejected.");

    public static final ConfigKey<Integer> LOAD_MAX_HEAP_PERCENT = key(
            "coordinator.load.max.heap.percent",
            integer(1, 90).in("% of the heap"),
            MemoryShare.STORED_COORDINATORS.defaultPercent(),
            "The memory limit for loading stored coordinator state after a restart or failover. The"
                    + " effective limit is never below coordinator.state.max.heap.percent. A coordinator partition"
                    + " that does not fit stays on disk and is unavailable.");

    private CoordinatorKeys() {}
}
