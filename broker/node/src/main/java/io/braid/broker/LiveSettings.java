package io.braid.broker;

import io.braid.broker.cleaner.CleanerConfig;
import io.braid.broker.cleaner.LogCleaner;
import io.braid.broker.config.BrokerConfigs;
import io.braid.broker.config.ConfigValues;
import io.braid.broker.config.DynamicConfigs;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.NodeKeys;
import io.braid.broker.config.RewriteKeys;
import io.braid.broker.shard.LogDirectories;
import io.braid.image.ClusterImage;

/**
 * Applies dynamic broker configurations to the broker's components. Used by the thread that applies metadata images.
 * Topic defaults are resolved with each topic's configuration instead, and replica copy limits by {@link CopySettings}.
 */
final class LiveSettings {
    private final BrokerConfigs configs;
    private final int nodeId;
    private final LogDirectories directories;
    private final LogCleaner cleaner;
    private final NodeHandlers handlers;
    private final ClientConnections connections;
    private DynamicConfigs known = DynamicConfigs.NONE;

    LiveSettings(
            NodeConfig config,
            LogDirectories directories,
            LogCleaner cleaner,
            NodeHandlers handlers,
            ClientConnections connections) {
        this.configs = new BrokerConfigs(config.values());
        this.nodeId = config.node().nodeId();
        this.directories = directories;
        this.cleaner = cleaner;
        this.handlers = handlers;
        this.connections = connections;
    }

    void onImage(ClusterImage image) {
        DynamicConfigs dynamic = DynamicConfigs.of(image, nodeId);
        if (!dynamic.equals(known)) {
            known = dynamic;
            apply(configs.values(dynamic));
        }
    }

    private void apply(ConfigValues values) {
        directories.limitRewriting(values.get(RewriteKeys.THREADS), values.get(RewriteKeys.BYTES_PER_SECOND));
        long segmentBytes = values.get(NodeKeys.LOG_SEGMENT_BYTES);
        directories.reconfigure(logs -> logs.withSegmentBytes(
                        logs.segmentBytesMin(), Math.max(logs.segmentBytesMin(), segmentBytes))
                .withTimes(values.get(NodeKeys.LOG_FLUSH_INTERVAL_MS), values.get(NodeKeys.PRODUCER_ID_EXPIRATION_MS)));
        cleaner.reconfigure(CleanerConfig.of(values));
        handlers.resizeReaders(values.get(NodeKeys.IO_THREADS));
        connections.limit(values);
    }
}
