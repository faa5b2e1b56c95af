package io.braid.broker.config.key;

import static io.braid.broker.config.value.ConfigKey.key;
import static io.braid.broker.config.value.ConfigType.atLeast;
import static io.braid.broker.config.value.ConfigType.bool;
import static io.braid.broker.config.value.ConfigType.integer;
import static io.braid.broker.config.value.ConfigType.text;

import io.braid.broker.config.value.ConfigKey;

/** The node keys for share groups (KIP-932) and their dead-letter topics (KIP-1191). They have Kafka's names. */
public final class ShareGroupKeys {

    public static final ConfigKey<Integer> SESSION_TIMEOUT_MS = key(
            "group.share.session.timeout.ms",
            integer(1, Integer.MAX_VALUE).in("ms"),
            "45000",
            "The time without a heartbeat after which a member is removed from a share group.");
    public static final ConfigKey<Integer> HEARTBEAT_INTERVAL_MS = key(
            "group.share.heartbeat.interval.ms",
            integer(1, Integer.MAX_VALUE).in("ms"),
            "5000",
            "The heartbeat interval for members of a share group.");
    public static final ConfigKey<Integer> ASSIGNMENT_INTERVAL_MS = key(
                    "group.share.assignment.interval.ms",
                    integer(0, Integer.MAX_VALUE).in("ms"),
                    "1000",
                    "The minimum time between two assignments in a share group.")
            .atRunTime();
    public static final ConfigKey<Integer> MAX_SIZE = key(
            "group.share.max.size",
            integer(1, 1000).in("members"),
            "200",
            "The maximum number of members in a share group.");
    public static final ConfigKey<Integer> DELIVERY_COUNT_LIMIT = key(
            "group.share.delivery.count.limit",
            integer(2, 10).in("deliveries"),
            "5",
            "The maximum number of delivery attempts for a record.");
    public static final ConfigKey<Integer> RECORD_LOCK_DURATION_MS = key(
            "group.share.record.lock.duration.ms",
            integer(1000, 3_600_000).in("ms"),
            "30000",
            "The time for which a member holds the lock on an acquired record.");
    public static final ConfigKey<Integer> PARTITION_MAX_RECORD_LOCKS = key(
            "group.share.partition.max.record.locks",
            integer(100, 10_000).in("records"),
            "2000",
            "The maximum number of records per partition that members can lock at the same time.");
    public static final ConfigKey<Integer> MAX_SHARE_SESSIONS = key(
            "group.share.max.share.sessions",
            atLeast(1).in("sessions"),
            "2000",
            "The maximum number of share sessions on a broker. A member has one session on each broker from which it fetches.");
    public static final ConfigKey<String> DEAD_LETTER_PREFIX = key(
                    "errors.deadletterqueue.topic.name.prefix",
                    text(),
                    "dlq.",
                    "The prefix that the names of dead-letter topics must have. An empty value allows any name.")
            .atRunTime();
    public static final ConfigKey<Boolean> DEAD_LETTER_AUTO_CREATE = key(
                    "errors.deadletterqueue.auto.create.topics.enable",
                    bool(),
                    "false",
                    "Whether the broker creates a share group's dead-letter topic if it does not exist.")
            .atRunTime();

    private ShareGroupKeys() {}
}
