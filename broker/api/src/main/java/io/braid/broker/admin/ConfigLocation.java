package io.braid.broker.admin;

import io.braid.broker.config.RuleName;
import io.braid.image.ClusterImage;
import io.braid.image.config.ConfigResourceType;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The key under which the metadata stores the configs of a resource.
 *
 * @param type as in {@link io.braid.image.config.ResourceConfig}
 */
record ConfigLocation(byte type, String name) {

    static ConfigLocation of(ConfigResource resource) {
        return RuleName.prefix(resource)
                .map(prefix -> new ConfigLocation(ConfigResourceType.PREFIX_RULE.id(), prefix))
                .orElseGet(() -> new ConfigLocation(resource.type().id(), resource.name()));
    }

    /** Returns the configs stored under this key. */
    Map<String, String> in(ClusterImage image) {
        return image.config(type, name);
    }
}
