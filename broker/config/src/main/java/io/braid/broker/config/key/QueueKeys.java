package io.braid.broker.config.key;

import static io.braid.broker.config.value.ConfigKey.key;
import static io.braid.broker.config.value.ConfigType.bool;
import static io.braid.broker.config.value.ConfigType.decimal;
import static io.braid.broker.config.value.ConfigType.integer;
import static io.braid.broker.config.value.ConfigType.longInteger;
import static io.braid.broker.config.value.ConfigType.oneOf;
import static io.braid.broker.config.value.ConfigType.text;

import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigType;
import io.braid.broker.config.value.QueueOrdering;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import org.apache.kafka.common.internals.Topic;

/** The keys that a share group can set. They are part of {@link GroupKeys#TABLE}. */
public final class QueueKeys {
    private static final long MAX_BACKOFF_MS = Duration.ofDays(30).toMillis();
    private static final String BY_DURATION = "by_duration:";

    /** Reaches back before any timestamp, without overflowing when it is converted to milliseconds. */
    private static final Duration MAX_START_AGE = Duration.ofDays(365_000);

    public static final ConfigKey<Integer> SESSION_TIMEOUT_MS = ShareGroupKeys.SESSION_TIMEOUT_MS.overriddenBy(
            "share.session.timeout.ms",
            "The time without a heartbeat after which a member is removed from the group. The value must be within the broker's limits.");
    public static final ConfigKey<Integer> HEARTBEAT_INTERVAL_MS = ShareGroupKeys.HEARTBEAT_INTERVAL_MS.overriddenBy(
            "share.heartbeat.interval.ms",
            "The heartbeat interval of the group's members, capped at half the session timeout. The value must be within the broker's limits.");
    public static final ConfigKey<Integer> ASSIGNMENT_INTERVAL_MS = ShareGroupKeys.ASSIGNMENT_INTERVAL_MS.overriddenBy(
            "share.assignment.interval.ms",
            "The minimum time between two assignments. The value must be within the broker's limits.");
    public static final ConfigKey<Integer> RECORD_LOCK_DURATION_MS = key(
                    "share.record.lock.duration.ms",
                    integer(1000, Integer.MAX_VALUE).in("ms"),
                    "The time for which a member holds the lock on an acquired record. The value must be within the broker's limits.")
            .defaultFrom(ShareGroupKeys.RECORD_LOCK_DURATION_MS);
    public static final ConfigKey<Integer> DELIVERY_COUNT_LIMIT = key(
                    "share.delivery.count.limit",
                    integer(2, 100).in("deliveries"),
                    "The maximum number of delivery attempts for a record. The value must be within the broker's limits.")
            .defaultFrom(ShareGroupKeys.DELIVERY_COUNT_LIMIT);
    public static final ConfigKey<Integer> PARTITION_MAX_RECORD_LOCKS =
            ShareGroupKeys.PARTITION_MAX_RECORD_LOCKS.overriddenBy(
                    "share.partition.max.record.locks",
                    "The maximum number of records per partition that members can lock at the same time. The value must be within the broker's limits.");
    public static final ConfigKey<Integer> TENANT_MAX_RECORD_LOCKS = key(
            "share.tenant.max.record.locks",
            integer(0, 10_000).in("records"),
            "0",
            "The maximum number of records of one tenant that members can lock in each partition of a view. The value 0 means half of share.partition.max.record.locks.");
    public static final ConfigKey<Boolean> RENEW_ACKNOWLEDGE_ENABLE =
            key("share.renew.acknowledge.enable", bool(), "true", "Whether members can renew the lock on a record.");
    public static final ConfigKey<Long> AUTO_OFFSET_RESET = key(
            "share.auto.offset.reset",
            ConfigType.of(
                    ConfigType.Wire.STRING,
                    "latest, earliest, or by_duration: followed by an ISO 8601 duration such as PT1H",
                    QueueKeys::startAgeMs),
            "latest",
            "The position from which a new share group starts to consume. The default is earliest for a group with Braid's own workers, and for the topics of a forced promotion.");
    public static final ConfigKey<String> ISOLATION_LEVEL = key(
            "share.isolation.level",
            oneOf("read_uncommitted", "read_committed"),
            "read_uncommitted",
            "Controls whether records of open and aborted transactions are delivered. The default is read_committed for a group with Braid's own workers.");
    public static final ConfigKey<QueueOrdering> ORDERING = key(
            "share.ordering",
            oneOf(QueueOrdering.class),
            "auto",
            "The records that are delivered one at a time, in offset order: records with the same key, or all records of a source partition. The value auto means partition for a view, and none for other topics.");
    public static final ConfigKey<Boolean> DELAY_ENABLE =
            key("share.delay.enable", bool(), "true", "Whether a record's headers can delay its delivery.");
    public static final ConfigKey<Long> RETRY_BACKOFF_MS = key(
            "share.retry.backoff.ms",
            longInteger(0, MAX_BACKOFF_MS).in("ms"),
            "0",
            "The wait before the second delivery of a record that was released or whose lock expired. The value 0 disables the backoff. The default is 1000 for a group with Braid's own workers.");
    public static final ConfigKey<Long> RETRY_BACKOFF_MAX_MS = key(
            "share.retry.backoff.max.ms",
            longInteger(0, MAX_BACKOFF_MS).in("ms"),
            "900000",
            "The longest wait between two deliveries, before jitter. If share.retry.backoff.ms is larger, that value applies.");
    public static final ConfigKey<Double> RETRY_BACKOFF_MULTIPLIER = key(
            "share.retry.backoff.multiplier",
            decimal(1, 100),
            "2",
            "The factor by which the wait grows with each delivery.");
    public static final ConfigKey<Double> RETRY_BACKOFF_JITTER = key(
            "share.retry.backoff.jitter",
            decimal(0, 1),
            "0.2",
            "The largest fraction that is added to a wait at random.");
    public static final ConfigKey<String> DEAD_LETTER_TOPIC = key(
            "errors.deadletterqueue.topic.name",
            text("a valid topic name that does not start with __, or empty", QueueKeys::isDeadLetterTopic),
            "The topic for records that are rejected or out of attempts. Without a topic, rejected records are discarded, and the others are kept for a redrive. Its name must start with the broker's errors.deadletterqueue.topic.name.prefix, and it must have errors.deadletterqueue.group.enable=true.");
    public static final ConfigKey<Boolean> DEAD_LETTER_COPY_RECORD = key(
            "errors.deadletterqueue.copy.record.enable",
            bool(),
            "false",
            "Whether a dead letter has the key, value and headers of its record. Otherwise it only identifies the record.");

    private QueueKeys() {}

    private static long startAgeMs(String text) {
        if (!text.startsWith(BY_DURATION)) {
            ConfigType.require(text.equals("latest") || text.equals("earliest"));
            return text.equals("latest") ? QueueSettings.LATEST : QueueSettings.EARLIEST;
        }
        try {
            Duration age = Duration.parse(text.substring(BY_DURATION.length()));
            ConfigType.require(!age.isNegative());
            return age.compareTo(MAX_START_AGE) > 0 ? QueueSettings.EARLIEST : age.toMillis();
        } catch (DateTimeParseException e) {
            throw new IllegalArgumentException(e);
        }
    }

    private static boolean isDeadLetterTopic(String name) {
        return name.isEmpty() || (Topic.isValid(name) && !name.startsWith("__"));
    }
}
