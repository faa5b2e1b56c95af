package io.braid.broker.group.share;

import io.braid.broker.config.BrokerConfigs;
import io.braid.broker.config.DynamicConfigs;
import io.braid.broker.config.key.ShareGroupKeys;
import io.braid.broker.config.value.ConfigValues;
import io.braid.broker.group.GroupProtocols;
import io.braid.broker.group.consumer.GroupSettings;
import io.braid.broker.group.consumer.RecordTypes;
import io.braid.image.ClusterImage;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.GroupType;

/**
 * The membership settings of share groups. A group may override all but the maximum size.
 *
 * @param assignmentIntervalMs read from the image because it is dynamic
 */
public record ShareGroupConfig(
        int sessionTimeoutMs, int heartbeatIntervalMs, ToIntFunction<ClusterImage> assignmentIntervalMs, int maxSize) {
    public static ShareGroupConfig of(ConfigValues values, int nodeId) {
        BrokerConfigs brokerConfigs = new BrokerConfigs(values);
        return new ShareGroupConfig(
                values.get(ShareGroupKeys.SESSION_TIMEOUT_MS),
                values.get(ShareGroupKeys.HEARTBEAT_INTERVAL_MS),
                image -> brokerConfigs.effective(
                        ShareGroupKeys.ASSIGNMENT_INTERVAL_MS, DynamicConfigs.of(image, nodeId)),
                values.get(ShareGroupKeys.MAX_SIZE));
    }

    GroupSettings settingsOf(ClusterImage image, String groupId) {
        GroupSettings set = new GroupSettings(
                        sessionTimeoutMs, heartbeatIntervalMs, assignmentIntervalMs.applyAsInt(image))
                .overriddenBy(image, groupId, "share");
        // A node cannot reject a longer interval at startup, because earlier releases accepted it.
        int heartbeatMs = Math.max(1, Math.min(set.heartbeatIntervalMs(), set.sessionTimeoutMs() / 2));
        return new GroupSettings(set.sessionTimeoutMs(), heartbeatMs, set.assignmentIntervalMs());
    }

    public GroupProtocols.Protocol protocol() {
        return new GroupProtocols.Protocol(
                GroupType.SHARE, RecordTypes.sharedAnd(), groupId -> new ShareGroup(groupId, this));
    }
}
