package io.braid.broker.config.key;

import static io.braid.broker.config.value.ConfigKey.declaredIn;
import static io.braid.broker.config.value.ConfigTable.section;

import io.braid.broker.config.value.ConfigTable;

/** The keys of a group (resource type GROUP of AlterConfigs). */
public final class GroupKeys {

    public static final ConfigTable TABLE = ConfigTable.of(
            "group",
            section(
                    "Consumer groups",
                    "",
                    CoordinatorKeys.CONSUMER_SESSION_TIMEOUT_MS.overriddenBy(
                            "consumer.session.timeout.ms",
                            "The session timeout for the consumer protocol. The coordinator removes a member that sends"
                                    + " no heartbeat for this long. The value must be within the broker's limits."),
                    CoordinatorKeys.CONSUMER_HEARTBEAT_INTERVAL_MS.overriddenBy(
                            "consumer.heartbeat.interval.ms",
                            "The heartbeat interval of the group's members. The value must be within the broker's limits."),
                    CoordinatorKeys.CONSUMER_ASSIGNMENT_INTERVAL_MS.overriddenBy(
                            "consumer.assignment.interval.ms",
                            "The minimum time between two assignments. Changes during this time are included in the next"
                                    + " assignment. The value must be within the broker's limits.")),
            section("Share groups", "", declaredIn(QueueKeys.class)),
            section(
                    "Streams groups",
                    "",
                    StreamsGroupKeys.SESSION_TIMEOUT_MS.overriddenBy(
                            "streams.session.timeout.ms",
                            "The time without a heartbeat after which a member is removed from the group. The value must be within the broker's limits."),
                    StreamsGroupKeys.HEARTBEAT_INTERVAL_MS.overriddenBy(
                            "streams.heartbeat.interval.ms",
                            "The heartbeat interval of the group's members. The value must be within the broker's limits."),
                    StreamsGroupKeys.NUM_STANDBY_REPLICAS.overriddenBy(
                            "streams.num.standby.replicas",
                            "The number of standby replicas for each stateful task. The value must be within the broker's limits."),
                    StreamsGroupKeys.INITIAL_REBALANCE_DELAY_MS.overriddenBy(
                            "streams.initial.rebalance.delay.ms",
                            "The time that the coordinator waits for more members before the first rebalance."),
                    StreamsGroupKeys.ASSIGNMENT_INTERVAL_MS.overriddenBy(
                            "streams.assignment.interval.ms",
                            "The minimum time between two assignments. The value must be within the broker's limits.")));

    private GroupKeys() {}
}
