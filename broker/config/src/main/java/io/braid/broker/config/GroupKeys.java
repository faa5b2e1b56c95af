package io.braid.broker.config;

import static io.braid.broker.config.ConfigKey.key;
import static io.braid.broker.config.ConfigType.bool;
import static io.braid.broker.config.ConfigType.integer;
import static io.braid.broker.config.ConfigType.oneOf;

import java.time.Duration;
import java.time.format.DateTimeParseException;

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
                                    "Silence after which a member of the consumer protocol is taken for dead. Within the bounds that the broker sets.")
                            .defaultFrom(CoordinatorKeys.CONSUMER_SESSION_TIMEOUT_MS),
                    key(
                                    "consumer.heartbeat.interval.ms",
                                    integer(1, Integer.MAX_VALUE),
                                    "5000",
                                    "ms",
                                    "Time between the heartbeats of a member. Within the bounds that the broker sets.")
                            .defaultFrom(CoordinatorKeys.CONSUMER_HEARTBEAT_INTERVAL_MS),
                    key(
                                    "consumer.assignment.interval.ms",
                                    integer(0, Integer.MAX_VALUE),
                                    "1000",
                                    "ms",
                                    "Least time between two assignments; what changes meanwhile goes into the next. Within the bounds that the broker sets.")
                            .defaultFrom(CoordinatorKeys.CONSUMER_ASSIGNMENT_INTERVAL_MS))
            .section(
                    "Share groups",
                    "",
                    key(
                                    "share.session.timeout.ms",
                                    integer(45000, 60000),
                                    "45000",
                                    "ms",
                                    "Silence after which a member is taken for dead.")
                            .defaultFrom(OtherGroupKeys.SHARE_SESSION_TIMEOUT_MS),
                    key(
                                    "share.heartbeat.interval.ms",
                                    integer(5000, 15000),
                                    "5000",
                                    "ms",
                                    "Time between the heartbeats of a member.")
                            .defaultFrom(OtherGroupKeys.SHARE_HEARTBEAT_INTERVAL_MS),
                    key(
                                    "share.record.lock.duration.ms",
                                    integer(1000, 3600000),
                                    "30000",
                                    "ms",
                                    "How long a record stays with the member that acquired it.")
                            .defaultFrom(OtherGroupKeys.SHARE_RECORD_LOCK_DURATION_MS),
                    key(
                                    "share.delivery.count.limit",
                                    integer(2, 10),
                                    "5",
                                    "deliveries",
                                    "How often a record is delivered at most.")
                            .defaultFrom(OtherGroupKeys.SHARE_DELIVERY_COUNT_LIMIT),
                    key(
                                    "share.partition.max.record.locks",
                                    integer(100, 4000),
                                    "2000",
                                    "records",
                                    "Records of a partition that members have at a time.")
                            .defaultFrom(OtherGroupKeys.SHARE_PARTITION_MAX_RECORD_LOCKS),
                    key(
                                    "share.assignment.interval.ms",
                                    integer(0, 15000),
                                    "1000",
                                    "ms",
                                    "Least time between two assignments.")
                            .defaultFrom(OtherGroupKeys.SHARE_ASSIGNMENT_INTERVAL_MS),
                    key(
                            "share.renew.acknowledge.enable",
                            bool(),
                            "true",
                            "",
                            "Whether members may keep a record for longer."),
                    key(
                            "share.auto.offset.reset",
                            ConfigType.of(
                                    ConfigType.Wire.STRING,
                                    "latest, earliest or by_duration: and an ISO 8601 duration such as PT1H",
                                    GroupKeys::offsetReset),
                            "latest",
                            "",
                            "Where a new share group starts."),
                    key(
                            "share.isolation.level",
                            oneOf("read_uncommitted", "read_committed"),
                            "read_uncommitted",
                            "",
                            "Whether records of open and aborted transactions are delivered."))
            .section(
                    "Streams groups",
                    "",
                    key(
                                    "streams.session.timeout.ms",
                                    integer(45000, 60000),
                                    "45000",
                                    "ms",
                                    "Silence after which a member is taken for dead.")
                            .defaultFrom(OtherGroupKeys.STREAMS_SESSION_TIMEOUT_MS),
                    key(
                                    "streams.heartbeat.interval.ms",
                                    integer(5000, 15000),
                                    "5000",
                                    "ms",
                                    "Time between the heartbeats of a member.")
                            .defaultFrom(OtherGroupKeys.STREAMS_HEARTBEAT_INTERVAL_MS),
                    key("streams.num.standby.replicas", integer(0, 2), "0", "", "Standby copies of each stateful task.")
                            .defaultFrom(OtherGroupKeys.STREAMS_NUM_STANDBY_REPLICAS),
                    key(
                                    "streams.initial.rebalance.delay.ms",
                                    integer(0, Integer.MAX_VALUE),
                                    "3000",
                                    "ms",
                                    "How long the first rebalance waits for further members.")
                            .defaultFrom(OtherGroupKeys.STREAMS_INITIAL_REBALANCE_DELAY_MS),
                    key(
                                    "streams.assignment.interval.ms",
                                    integer(0, 15000),
                                    "1000",
                                    "ms",
                                    "Least time between two assignments.")
                            .defaultFrom(OtherGroupKeys.STREAMS_ASSIGNMENT_INTERVAL_MS))
            .build();

    private GroupKeys() {}

    private static String offsetReset(String text) {
        if (text.startsWith("by_duration:")) {
            Duration back;
            try {
                back = Duration.parse(text.substring("by_duration:".length()));
            } catch (DateTimeParseException e) {
                throw new IllegalArgumentException(e);
            }
            ConfigType.require(!back.isNegative());
        } else {
            ConfigType.require(text.equals("latest") || text.equals("earliest"));
        }
        return text;
    }
}
