package io.braid.broker.group.streams;

import io.braid.broker.config.BrokerConfigs;
import io.braid.broker.config.DynamicConfigs;
import io.braid.broker.config.key.StreamsGroupKeys;
import io.braid.broker.config.value.ConfigValues;
import io.braid.broker.group.GroupProtocols;
import io.braid.broker.group.consumer.GroupSettings;
import io.braid.broker.group.consumer.RecordTypes;
import io.braid.image.ClusterImage;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.GroupType;

/**
 * Settings of streams groups. A group may override all but the maximum size.
 *
 * @param sessionTimeoutMs group.streams.session.timeout.ms
 * @param heartbeatIntervalMs group.streams.heartbeat.interval.ms
 * @param assignmentIntervalMs group.streams.assignment.interval.ms, read from the image because it is dynamic
 * @param initialDelayMs group.streams.initial.rebalance.delay.ms
 * @param standbyReplicas group.streams.num.standby.replicas
 * @param maxSize group.streams.max.size, the maximum number of members
 */
public record StreamsGroupConfig(
        int sessionTimeoutMs,
        int heartbeatIntervalMs,
        ToIntFunction<ClusterImage> assignmentIntervalMs,
        int initialDelayMs,
        int standbyReplicas,
        int maxSize) {

    public static StreamsGroupConfig of(ConfigValues values, int nodeId) {
        BrokerConfigs brokerConfigs = new BrokerConfigs(values);
        return new StreamsGroupConfig(
                values.get(StreamsGroupKeys.SESSION_TIMEOUT_MS),
                values.get(StreamsGroupKeys.HEARTBEAT_INTERVAL_MS),
                image -> brokerConfigs.effective(
                        StreamsGroupKeys.ASSIGNMENT_INTERVAL_MS, DynamicConfigs.of(image, nodeId)),
                values.get(StreamsGroupKeys.INITIAL_REBALANCE_DELAY_MS),
                values.get(StreamsGroupKeys.NUM_STANDBY_REPLICAS),
                values.get(StreamsGroupKeys.MAX_SIZE));
    }

    GroupSettings settingsOf(ClusterImage image, String groupId) {
        return new GroupSettings(sessionTimeoutMs, heartbeatIntervalMs, assignmentIntervalMs.applyAsInt(image))
                .overriddenBy(image, groupId, "streams");
    }

    int initialDelayMsOf(ClusterImage image, String groupId) {
        return GroupSettings.number(image, groupId, "streams.initial.rebalance.delay.ms", initialDelayMs);
    }

    int standbyReplicasOf(ClusterImage image, String groupId) {
        return GroupSettings.number(image, groupId, "streams.num.standby.replicas", standbyReplicas);
    }

    public GroupProtocols.Protocol protocol() {
        return new GroupProtocols.Protocol(
                GroupType.STREAMS,
                RecordTypes.sharedAnd(StreamsRecordTypes.TOPOLOGY, StreamsRecordTypes.INSTANCE),
                groupId -> new StreamsGroup(groupId, this));
    }
}
