package io.braid.broker.config;

import static io.braid.broker.config.ConfigKey.key;
import static io.braid.broker.config.ConfigType.integer;

/** The keys of a group (resource type GROUP of AlterConfigs). */
public final class GroupKeys {

    public static final ConfigTable TABLE = ConfigTable.builder("group")
            .section(
                    "Consumer groups",
                    "",
                    key(
                                    "consumer.session.timeout.ms",
                                    integer(1, Integer.MAX_VALUE),
                                    "45000",
                                    "ms",
                                    "The session timeout for the consumer protocol. The coordinator removes a member that sends"
                                            + " no heartbeat for this long. The value must be within the broker's limits.")
                            .defaultFrom(CoordinatorKeys.CONSUMER_SESSION_TIMEOUT_MS),
                    key(
                                    "consumer.heartbeat.interval.ms",
                                    integer(1, Integer.MAX_VALUE),
                                    "5000",
                                    "ms",
                                    "The heartbeat interval of the group's members. The value must be within the broker's limits.")
                            .defaultFrom(CoordinatorKeys.CONSUMER_HEARTBEAT_INTERVAL_MS),
                    key(
                                    "consumer.assignment.interval.ms",
                                    integer(0, Integer.MAX_VALUE),
                                    "1000",
                                    "ms",
                                    "The minimum time between two assignments. Changes during this time are included in the next"
                                            + " assignment. The value must be within the broker's limits.")
                            .defaultFrom(CoordinatorKeys.CONSUMER_ASSIGNMENT_INTERVAL_MS))
            .section("Share groups", "", QueueKeys.all())
            .section(
                    "Streams groups",
                    "",
                    key(
                                    "streams.session.timeout.ms",
                                    integer(1, Integer.MAX_VALUE),
                                    "45000",
                                    "ms",
                                    "The time without a heartbeat after which a member is removed from the group. The value must be within the broker's limits.")
                            .defaultFrom(StreamsGroupKeys.SESSION_TIMEOUT_MS),
                    key(
                                    "streams.heartbeat.interval.ms",
                                    integer(1, Integer.MAX_VALUE),
                                    "5000",
                                    "ms",
                                    "The heartbeat interval of the group's members. The value must be within the broker's limits.")
                            .defaultFrom(StreamsGroupKeys.HEARTBEAT_INTERVAL_MS),
                    key(
                                    "streams.num.standby.replicas",
                                    integer(0, Integer.MAX_VALUE),
                                    "0",
                                    "",
                                    "The number of standby replicas for each stateful task. The value must be within the broker's limits.")
                            .defaultFrom(StreamsGroupKeys.NUM_STANDBY_REPLICAS),
                    key(
                                    "streams.initial.rebalance.delay.ms",
                                    integer(0, Integer.MAX_VALUE),
                                    "3000",
                                    "ms",
                                    "The time that the coordinator waits for more members before the first rebalance.")
                            .defaultFrom(StreamsGroupKeys.INITIAL_REBALANCE_DELAY_MS),
                    key(
                                    "streams.assignment.interval.ms",
                                    integer(0, Integer.MAX_VALUE),
                                    "1000",
                                    "ms",
                                    "The minimum time between two assignments. The value must be within the broker's limits.")
                            .defaultFrom(StreamsGroupKeys.ASSIGNMENT_INTERVAL_MS))
            .build();

    private GroupKeys() {}
}
