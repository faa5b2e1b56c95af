package io.braid.broker;

import io.braid.broker.config.BrokerConfigs;
import io.braid.broker.config.CopyLimits;
import io.braid.broker.config.DynamicConfigs;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.key.ReplicationKeys;
import io.braid.image.ClusterImage;

/** Computes the effective limits for copying replicas. Dynamic broker configs override static ones. Immutable. */
final class CopySettings {
    private final BrokerConfigs configs;
    private final int nodeId;

    CopySettings(NodeConfig config) {
        this.configs = new BrokerConfigs(config.values());
        this.nodeId = config.node().nodeId();
    }

    CopyLimits of(ClusterImage image) {
        DynamicConfigs dynamic = DynamicConfigs.of(image, nodeId);
        return new CopyLimits(
                configs.effective(ReplicationKeys.CATCH_UP_BYTES_PER_SECOND, dynamic),
                configs.effective(ReplicationKeys.MOVE_MAX_CONCURRENT, dynamic));
    }

    /** Returns the rate for the replicas that topics name as throttled, or {@link Long#MAX_VALUE} for no limit. */
    long namedBytesPerSecond(ClusterImage image) {
        long rate = configs.effective(ReplicationKeys.FOLLOWER_THROTTLED_RATE, DynamicConfigs.of(image, nodeId));
        return Math.max(ReplicationKeys.MIN_BYTES_PER_SECOND, rate);
    }
}
