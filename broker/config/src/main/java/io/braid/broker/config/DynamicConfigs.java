package io.braid.broker.config;

import io.braid.image.ClusterImage;
import io.braid.image.config.ConfigResourceType;
import java.util.Map;

/**
 * The dynamic broker configuration that AlterConfigs has stored in the metadata image. Immutable.
 *
 * @param broker the values for this broker only (resource BROKER, named by the node id)
 * @param cluster the cluster-wide defaults (resource BROKER with an empty name)
 */
public record DynamicConfigs(Map<String, String> broker, Map<String, String> cluster) {

    public static final DynamicConfigs NONE = new DynamicConfigs(Map.of(), Map.of());

    public DynamicConfigs {
        broker = Map.copyOf(broker);
        cluster = Map.copyOf(cluster);
    }

    /** Reads the dynamic configuration of a broker from a metadata image. */
    public static DynamicConfigs of(ClusterImage image, int nodeId) {
        return new DynamicConfigs(
                image.config(ConfigResourceType.BROKER, Integer.toString(nodeId)),
                image.config(ConfigResourceType.BROKER, ""));
    }
}
