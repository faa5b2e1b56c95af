package io.braid.broker.config;

import static io.braid.broker.config.ConfigKey.key;
import static io.braid.broker.config.ConfigType.integer;

/**
 * The node keys for group types that are not supported yet. They are accepted so that a configuration written for Kafka
 * works unchanged.
 */
final class UnsupportedGroupKeys {
    private static final String NOT_YET = "This group type is not supported yet.";

    static final ConfigKey<Integer> SHARE_SESSION_TIMEOUT_MS = key(
                    "group.share.session.timeout.ms",
                    integer(1, Integer.MAX_VALUE),
                    "45000",
                    "ms",
                    "The time without a heartbeat after which a member is removed from a share group.")
            .ignored(NOT_YET);
    static final ConfigKey<Integer> SHARE_HEARTBEAT_INTERVAL_MS = key(
                    "group.share.heartbeat.interval.ms",
                    integer(1, Integer.MAX_VALUE),
                    "5000",
                    "ms",
                    "The heartbeat interval for members of a share group.")
            .ignored(NOT_YET);
    static final ConfigKey<Integer> SHARE_ASSIGNMENT_INTERVAL_MS = key(
                    "group.share.assignment.interval.ms",
                    integer(0, Integer.MAX_VALUE),
                    "1000",
                    "ms",
                    "The minimum time between two assignments in a share group.")
            .atRunTime()
            .ignored(NOT_YET);
    static final ConfigKey<Integer> STREAMS_SESSION_TIMEOUT_MS = key(
                    "group.streams.session.timeout.ms",
                    integer(1, Integer.MAX_VALUE),
                    "45000",
                    "ms",
                    "The time without a heartbeat after which a member is removed from a streams group.")
            .ignored(NOT_YET);
    static final ConfigKey<Integer> STREAMS_HEARTBEAT_INTERVAL_MS = key(
                    "group.streams.heartbeat.interval.ms",
                    integer(1, Integer.MAX_VALUE),
                    "5000",
                    "ms",
                    "The heartbeat interval for members of a streams group.")
            .ignored(NOT_YET);
    static final ConfigKey<Integer> STREAMS_ASSIGNMENT_INTERVAL_MS = key(
                    "group.streams.assignment.interval.ms",
                    integer(0, Integer.MAX_VALUE),
                    "1000",
                    "ms",
                    "The minimum time between two assignments in a streams group.")
            .atRunTime()
            .ignored(NOT_YET);
    static final ConfigKey<Integer> SHARE_MAX_SIZE = key(
                    "group.share.max.size",
                    integer(1, 1000),
                    "200",
                    "members",
                    "The maximum number of members in a share group.")
            .ignored(NOT_YET);
    static final ConfigKey<Integer> SHARE_DELIVERY_COUNT_LIMIT = key(
                    "group.share.delivery.count.limit",
                    integer(2, 10),
                    "5",
                    "deliveries",
                    "The maximum number of delivery attempts for a record.")
            .ignored(NOT_YET);
    static final ConfigKey<Integer> SHARE_RECORD_LOCK_DURATION_MS = key(
                    "group.share.record.lock.duration.ms",
                    integer(1000, 3_600_000),
                    "30000",
                    "ms",
                    "The time for which a member holds the lock on an acquired record.")
            .ignored(NOT_YET);
    static final ConfigKey<Integer> SHARE_PARTITION_MAX_RECORD_LOCKS = key(
                    "group.share.partition.max.record.locks",
                    integer(100, 10_000),
                    "2000",
                    "records",
                    "The maximum number of records per partition that members can lock at the same time.")
            .ignored(NOT_YET);
    static final ConfigKey<Integer> STREAMS_MAX_SIZE = key(
                    "group.streams.max.size",
                    integer(1, Integer.MAX_VALUE),
                    "2147483647",
                    "members",
                    "The maximum number of members in a streams group.")
            .ignored(NOT_YET);
    static final ConfigKey<Integer> STREAMS_NUM_STANDBY_REPLICAS = key(
                    "group.streams.num.standby.replicas",
                    integer(0, Integer.MAX_VALUE),
                    "0",
                    "",
                    "The number of standby replicas for each stateful task.")
            .ignored(NOT_YET);
    static final ConfigKey<Integer> STREAMS_INITIAL_REBALANCE_DELAY_MS = key(
                    "group.streams.initial.rebalance.delay.ms",
                    integer(0, Integer.MAX_VALUE),
                    "3000",
                    "ms",
                    "The time that the coordinator waits for more members before the first rebalance of a streams"
                            + " group.")
            .ignored(NOT_YET);

    private UnsupportedGroupKeys() {}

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
