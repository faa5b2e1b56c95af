package io.braid.broker.config;

import static io.braid.broker.config.ConfigKey.key;
import static io.braid.broker.config.ConfigType.integer;

/** The keys of a node for kinds of groups that there are not yet: a file that was written for Kafka is taken as it is. */
final class OtherGroupKeys {
    private static final String NOT_YET = "There are no such groups yet.";

    static final ConfigKey<Integer> SHARE_SESSION_TIMEOUT_MS = key(
                    "group.share.session.timeout.ms",
                    integer(1, Integer.MAX_VALUE),
                    "45000",
                    "ms",
                    "Silence after which a member of a share group is taken for dead.")
            .ignored(NOT_YET);
    static final ConfigKey<Integer> SHARE_HEARTBEAT_INTERVAL_MS = key(
                    "group.share.heartbeat.interval.ms",
                    integer(1, Integer.MAX_VALUE),
                    "5000",
                    "ms",
                    "Time between the heartbeats of a member of a share group.")
            .ignored(NOT_YET);
    static final ConfigKey<Integer> SHARE_ASSIGNMENT_INTERVAL_MS = key(
                    "group.share.assignment.interval.ms",
                    integer(0, Integer.MAX_VALUE),
                    "1000",
                    "ms",
                    "Least time between two assignments of a share group.")
            .atRunTime()
            .ignored(NOT_YET);
    static final ConfigKey<Integer> STREAMS_SESSION_TIMEOUT_MS = key(
                    "group.streams.session.timeout.ms",
                    integer(1, Integer.MAX_VALUE),
                    "45000",
                    "ms",
                    "Silence after which a member of a streams group is taken for dead.")
            .ignored(NOT_YET);
    static final ConfigKey<Integer> STREAMS_HEARTBEAT_INTERVAL_MS = key(
                    "group.streams.heartbeat.interval.ms",
                    integer(1, Integer.MAX_VALUE),
                    "5000",
                    "ms",
                    "Time between the heartbeats of a member of a streams group.")
            .ignored(NOT_YET);
    static final ConfigKey<Integer> STREAMS_ASSIGNMENT_INTERVAL_MS = key(
                    "group.streams.assignment.interval.ms",
                    integer(0, Integer.MAX_VALUE),
                    "1000",
                    "ms",
                    "Least time between two assignments of a streams group.")
            .atRunTime()
            .ignored(NOT_YET);
    static final ConfigKey<Integer> SHARE_MAX_SIZE = key(
                    "group.share.max.size", integer(1, 1000), "200", "members", "Most members of a share group.")
            .ignored(NOT_YET);
    static final ConfigKey<Integer> SHARE_DELIVERY_COUNT_LIMIT = key(
                    "group.share.delivery.count.limit",
                    integer(2, 10),
                    "5",
                    "deliveries",
                    "How often a record is delivered at most.")
            .ignored(NOT_YET);
    static final ConfigKey<Integer> SHARE_RECORD_LOCK_DURATION_MS = key(
                    "group.share.record.lock.duration.ms",
                    integer(1000, 3_600_000),
                    "30000",
                    "ms",
                    "How long a record stays with the member that acquired it.")
            .ignored(NOT_YET);
    static final ConfigKey<Integer> SHARE_PARTITION_MAX_RECORD_LOCKS = key(
                    "group.share.partition.max.record.locks",
                    integer(100, 10_000),
                    "2000",
                    "records",
                    "Records of a partition that members have at a time.")
            .ignored(NOT_YET);
    static final ConfigKey<Integer> STREAMS_MAX_SIZE = key(
                    "group.streams.max.size",
                    integer(1, Integer.MAX_VALUE),
                    "2147483647",
                    "members",
                    "Most members of a streams group.")
            .ignored(NOT_YET);
    static final ConfigKey<Integer> STREAMS_NUM_STANDBY_REPLICAS = key(
                    "group.streams.num.standby.replicas",
                    integer(0, Integer.MAX_VALUE),
                    "0",
                    "",
                    "Standby copies of each stateful task.")
            .ignored(NOT_YET);
    static final ConfigKey<Integer> STREAMS_INITIAL_REBALANCE_DELAY_MS = key(
                    "group.streams.initial.rebalance.delay.ms",
                    integer(0, Integer.MAX_VALUE),
                    "3000",
                    "ms",
                    "How long the first rebalance of a streams group waits for further members.")
            .ignored(NOT_YET);

    private OtherGroupKeys() {}

    static ConfigKey<?>[] all() {
        return new ConfigKey<?>[] {
            SHARE_SESSION_TIMEOUT_MS,
            SHARE_HEARTBEAT_INTERVAL_MS,
            SHARE_ASSIGNMENT_INTERVAL_MS,
            STREAMS_SESSION_TIMEOUT_MS,
            STREAMS_HEARTBEAT_INTERVAL_MS,
            STREAMS_ASSIGNMENT_INTERVAL_MS,
            SHARE_MAX_SIZE,
            SHARE_DELIVERY_COUNT_LIMIT,
            SHARE_RECORD_LOCK_DURATION_MS,
            SHARE_PARTITION_MAX_RECORD_LOCKS,
            STREAMS_MAX_SIZE,
            STREAMS_NUM_STANDBY_REPLICAS,
            STREAMS_INITIAL_REBALANCE_DELAY_MS
        };
    }
}
