package io.braid.broker.config.key;

import static io.braid.broker.config.value.ConfigKey.key;
import static io.braid.broker.config.value.ConfigType.integer;

import io.braid.broker.config.value.ConfigKey;

/** The node keys for streams groups (KIP-1071). They have Kafka's names and defaults. */
public final class StreamsGroupKeys {
    public static final ConfigKey<Integer> SESSION_TIMEOUT_MS = key(
            "group.streams.session.timeout.ms",
            integer(1, Integer.MAX_VALUE).in("ms"),
            "45000",
            "The time without a heartbeat after which a member is removed from a streams group. A group can override the value.");
    public static final ConfigKey<Integer> HEARTBEAT_INTERVAL_MS = key(
            "group.streams.heartbeat.interval.ms",
            integer(1, Integer.MAX_VALUE).in("ms"),
            "5000",
            "The heartbeat interval for members of a streams group. A group can override the value.");
    public static final ConfigKey<Integer> ASSIGNMENT_INTERVAL_MS = key(
                    "group.streams.assignment.interval.ms",
                    integer(0, Integer.MAX_VALUE).in("ms"),
                    "1000",
                    "The minimum time between two assignments in a streams group. A group can override the value.")
            .atRunTime();
    public static final ConfigKey<Integer> INITIAL_REBALANCE_DELAY_MS = key(
            "group.streams.initial.rebalance.delay.ms",
            integer(0, Integer.MAX_VALUE).in("ms"),
            "3000",
            "The time that the coordinator waits for more members to join an empty streams group before the first assignment. A group can override the value.");
    public static final ConfigKey<Integer> NUM_STANDBY_REPLICAS = key(
            "group.streams.num.standby.replicas",
            integer(0, Integer.MAX_VALUE),
            "0",
            "The number of standby replicas for each stateful task. A group can override the value.");
    public static final ConfigKey<Integer> MAX_STANDBY_REPLICAS = key(
            "group.streams.max.standby.replicas",
            integer(0, Integer.MAX_VALUE),
            "2",
            "The maximum value to which a group can set streams.num.standby.replicas.");
    public static final ConfigKey<Integer> MAX_SIZE = key(
            "group.streams.max.size",
            integer(1, Integer.MAX_VALUE).in("members"),
            "2147483647",
            "The maximum number of members in a streams group.");

    private StreamsGroupKeys() {}
}
