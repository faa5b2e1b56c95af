package io.braid.broker.start;

import io.braid.log.disk.CopiedProperties;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;

/**
 * A data directory's {@code meta.properties}, which identifies its node and cluster. Each registration rewrites the
 * file and its copy.
 *
 * <p>Owned by the thread that starts and stops the node.
 */
public final class MetaProperties {
    static final String FILE_NAME = "meta.properties";

    private static final String VERSION = "version";
    private static final String CURRENT_VERSION = "1";
    private static final String NODE_ID = "node.id";
    private static final String CLUSTER_ID = "cluster.id";
    private static final String BROKER_EPOCH = "broker.epoch";

    private final Path file;
    private final Properties properties;

    private MetaProperties(Path file, Properties properties) {
        this.file = file;
        this.properties = properties;
    }

    /**
     * Reads the file of a directory, or prepares a new one.
     *
     * @throws NodeStartException if the directory belongs to another node or the file has an unknown version
     */
    public static MetaProperties open(Path directory, int nodeId) throws NodeStartException, IOException {
        Path file = directory.resolve(FILE_NAME);
        Properties properties = new Properties();
        if (Files.exists(file)) {
            properties = CopiedProperties.read(file)
                    .orElseThrow(() -> new NodeStartException(file
                            + " is corrupt; restore it, or delete it if you are sure that the directory belongs to node.id="
                            + nodeId));
            String version = properties.getProperty(VERSION, "");
            if (!version.equals(CURRENT_VERSION)) {
                throw new NodeStartException(file + " has version \"" + version
                        + "\", but this node supports only version " + CURRENT_VERSION);
            }
            String owner = properties.getProperty(NODE_ID, "");
            if (!owner.equals(Integer.toString(nodeId))) {
                throw new NodeStartException(directory + " belongs to node.id=" + owner + ", but this node has node.id="
                        + nodeId + "; correct node.id or log.dirs");
            }
        }
        properties.setProperty(VERSION, CURRENT_VERSION);
        properties.setProperty(NODE_ID, Integer.toString(nodeId));
        return new MetaProperties(file, properties);
    }

    public Optional<String> clusterId() {
        return Optional.ofNullable(properties.getProperty(CLUSTER_ID));
    }

    /** Returns the broker epoch of the last registration, or -1. */
    long brokerEpoch() {
        try {
            return Long.parseLong(properties.getProperty(BROKER_EPOCH, "-1"));
        } catch (NumberFormatException e) {
            return -1;
        }
    }

    /** Durably records the cluster id and the broker epoch. */
    public void save(String clusterId, long brokerEpoch) throws IOException {
        properties.setProperty(CLUSTER_ID, clusterId);
        properties.setProperty(BROKER_EPOCH, Long.toString(brokerEpoch));
        Map<String, String> values = new TreeMap<>();
        properties.forEach((key, value) -> values.put(key.toString(), value.toString()));
        CopiedProperties.write(file, values);
    }
}
