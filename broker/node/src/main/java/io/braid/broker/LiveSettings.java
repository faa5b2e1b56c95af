package io.braid.broker;

import io.braid.broker.cleaner.CleanerConfig;
import io.braid.broker.cleaner.LogCleaner;
import io.braid.broker.component.Component;
import io.braid.broker.config.BrokerConfigs;
import io.braid.broker.config.DynamicConfigs;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.RewriteKeys;
import io.braid.broker.config.value.ConfigValues;
import io.braid.broker.resource.ClientConnections;
import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;

/**
 * Applies dynamic broker configurations to the broker's components. Used by the thread that applies metadata images.
 * Topic defaults are resolved with each topic's configuration instead, and replica copy limits by {@link CopySettings}.
 */
final class LiveSettings implements Component {
    private final BrokerConfigs configs;
    private final BrokerContext node;
    private final LogCleaner cleaner;
    private final ClientConnections connections;
    private DynamicConfigs known = DynamicConfigs.NONE;
    private boolean journals;

    LiveSettings(BrokerContext node, LogCleaner cleaner, ClientConnections connections) {
        this.configs = new BrokerConfigs(node.values());
        this.node = node;
        this.cleaner = cleaner;
        this.connections = connections;
    }

    @Override
    public void beforeImage(ClusterImage image) {
        if (!journals && image.metadataVersion() >= MetadataVersion.JOURNAL) {
            journals = true;
            node.logs().reconfigure(logs -> logs.withJournalBytes(node.values().get(NodeKeys.LOG_JOURNAL_BYTES)));
        }
        DynamicConfigs dynamic = DynamicConfigs.of(image, node.id());
        if (!dynamic.equals(known)) {
            known = dynamic;
            apply(configs.values(dynamic));
        }
    }

    private void apply(ConfigValues values) {
        node.logs().limitRewriting(values.get(RewriteKeys.THREADS), values.get(RewriteKeys.BYTES_PER_SECOND));
        long segmentBytes = values.get(NodeKeys.LOG_SEGMENT_BYTES);
        node.logs()
                .reconfigure(logs -> logs.withSegmentBytes(
                                logs.segmentBytesMin(), Math.max(logs.segmentBytesMin(), segmentBytes))
                        .withTimes(NodeKeys.flushIntervalMs(values), values.get(NodeKeys.PRODUCER_ID_EXPIRATION_MS)));
        cleaner.reconfigure(CleanerConfig.of(values));
        node.pools().resizeReaders(values.get(NodeKeys.IO_THREADS));
        var unused = connections.limit(values);
    }
}
