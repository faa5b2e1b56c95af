package io.braid.broker.group.consumer;

import io.braid.broker.config.BrokerConfigs;
import io.braid.broker.config.DynamicConfigs;
import io.braid.broker.config.key.CoordinatorKeys;
import io.braid.broker.config.value.ConfigValues;
import io.braid.broker.group.GroupProtocols;
import io.braid.image.ClusterImage;
import java.util.List;
import java.util.Locale;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.GroupType;

/**
 * Settings of consumer groups. A group may override the session timeout and the intervals.
 *
 * @param sessionTimeoutMs group.consumer.session.timeout.ms
 * @param heartbeatIntervalMs group.consumer.heartbeat.interval.ms
 * @param assignmentIntervalMs group.consumer.assignment.interval.ms, read from the image because it is dynamic
 * @param maxSize group.consumer.max.size, the maximum number of members
 * @param assignors group.consumer.assignors; the first is the default
 * @param migration group.consumer.migration.policy
 * @param inlineCost the highest cost, in members, topics and ranges, of an assignment that is computed on the
 *     core's thread rather than in the background
 */
public record ConsumerGroupConfig(
        int sessionTimeoutMs,
        int heartbeatIntervalMs,
        ToIntFunction<ClusterImage> assignmentIntervalMs,
        int maxSize,
        List<String> assignors,
        MigrationPolicy migration,
        int inlineCost) {

    public static final ConsumerGroupConfig DEFAULT = new ConsumerGroupConfig(
            45_000,
            5_000,
            image -> 1_000,
            Integer.MAX_VALUE,
            List.of(UniformAssignor.NAME, RangeAssignor.NAME),
            MigrationPolicy.BIDIRECTIONAL,
            4_096);

    public ConsumerGroupConfig {
        assignors = List.copyOf(assignors);
        if (assignors.isEmpty()
                || assignors.stream().anyMatch(name -> Assignor.named(name).isEmpty())) {
            throw new IllegalArgumentException("assignors=" + assignors);
        }
    }

    /** The directions in which a non-empty group may change its protocol. */
    public enum MigrationPolicy {
        BIDIRECTIONAL,
        UPGRADE,
        DOWNGRADE,
        DISABLED;

        /** Returns whether a classic group becomes a consumer group when a consumer protocol member joins. */
        public boolean upgrades() {
            return this == BIDIRECTIONAL || this == UPGRADE;
        }

        /** Returns whether a consumer group becomes a classic group when its last consumer protocol member leaves. */
        public boolean downgrades() {
            return this == BIDIRECTIONAL || this == DOWNGRADE;
        }
    }

    public static ConsumerGroupConfig of(ConfigValues values, int nodeId) {
        BrokerConfigs brokerConfigs = new BrokerConfigs(values);
        String policy = values.get(CoordinatorKeys.CONSUMER_MIGRATION_POLICY).toUpperCase(Locale.ROOT);
        return new ConsumerGroupConfig(
                values.get(CoordinatorKeys.CONSUMER_SESSION_TIMEOUT_MS),
                values.get(CoordinatorKeys.CONSUMER_HEARTBEAT_INTERVAL_MS),
                image -> brokerConfigs.effective(
                        CoordinatorKeys.CONSUMER_ASSIGNMENT_INTERVAL_MS, DynamicConfigs.of(image, nodeId)),
                values.get(CoordinatorKeys.CONSUMER_MAX_SIZE),
                values.get(CoordinatorKeys.CONSUMER_ASSIGNORS),
                MigrationPolicy.valueOf(policy),
                DEFAULT.inlineCost());
    }

    public GroupProtocols.Protocol protocol() {
        return new GroupProtocols.Protocol(
                GroupType.CONSUMER,
                RecordTypes.sharedAnd(RecordTypes.REGEX),
                groupId -> new ServerAssignedGroup(groupId, this));
    }

    GroupSettings settingsOf(ClusterImage image, String groupId) {
        return new GroupSettings(sessionTimeoutMs, heartbeatIntervalMs, assignmentIntervalMs.applyAsInt(image))
                .overriddenBy(image, groupId, "consumer");
    }
}
