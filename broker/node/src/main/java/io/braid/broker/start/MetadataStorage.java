package io.braid.broker.start;

import io.braid.broker.config.MemoryPlan;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.key.MemoryKeys;
import io.braid.broker.config.key.QuorumKeys;
import io.braid.protocol.memory.MemoryShare;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.raft.QuorumNode;
import io.braid.quorum.session.BrokerSession;
import io.braid.quorum.session.MetadataCopy;
import io.braid.quorum.store.TopicStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the directory of a node's metadata: a controller's log and snapshots, or another node's copy. Stateless; blocks. */
public final class MetadataStorage {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataStorage.class);

    private MetadataStorage() {}

    public static Path controllerDirectory(NodeConfig config) {
        return config.quorum().directory().resolve("metadata");
    }

    public static BrokerSession.Storage ofController(
            NodeRuntime runtime, NodeConfig config, QuorumNode.FatalListener fatal) throws NodeStartException {
        Path directory = controllerDirectory(config);
        try {
            createPrivate(directory);
        } catch (IOException e) {
            throw new NodeStartException(StartFailure.unusable(QuorumKeys.METADATA_LOG_DIR, directory, e), e);
        }
        String remedy = "; restart the node, which then copies the metadata from the other controllers, or restore "
                + directory + " from a backup if there are fewer than three";
        return new BrokerSession.Storage(
                new TopicStore(runtime, directory, settings(config), e -> fatal.onFatal(e.getMessage() + remedy, e)),
                Optional.empty());
    }

    /**
     * Opens the metadata copy of a node without a controller.
     *
     * @param logDirectory a usable log directory, whose lock also covers the copy
     */
    public static BrokerSession.Storage ofBroker(
            NodeRuntime runtime, NodeConfig config, Path logDirectory, QuorumNode.FatalListener fatal) {
        Path directory = logDirectory.resolve("metadata-copy");
        MetadataCopy copy = new MetadataCopy(directory);
        TopicStore topics = new TopicStore(runtime, directory, settings(config), e -> {
            copy.onCorrupt();
            fatal.onFatal(e.getMessage() + "; restart the node, which then fetches the metadata again", e);
        });
        try {
            createPrivate(directory);
            return new BrokerSession.Storage(topics, Optional.of(copy));
        } catch (IOException e) {
            LOG.warn("starting without a copy of the metadata: {}", e.toString()); // a broker starts on a full disk
            return new BrokerSession.Storage(topics, Optional.empty());
        }
    }

    private static void createPrivate(Path directory) throws IOException {
        Files.createDirectories(directory);
        OwnerOnly.restrict(directory); // the metadata contains SCRAM keys
    }

    private static TopicStore.Settings settings(NodeConfig config) {
        return new TopicStore.Settings(
                config.get(MemoryKeys.TOPIC_FLUSH_COUNT),
                MemoryPlan.of(config.values()).bytes(MemoryShare.TOPIC_CACHE));
    }
}
