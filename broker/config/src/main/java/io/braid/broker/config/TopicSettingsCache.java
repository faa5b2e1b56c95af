package io.braid.broker.config;

import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.config.Configs;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Caches the effective settings of topics so that they are not resolved for each request. Topics with the same
 * overrides, set directly or through rules, share one entry. Thread-safe.
 */
public final class TopicSettingsCache {
    private static final int MAX_ENTRIES = 10_000;

    /** The cached settings for one state of the broker's dynamic configuration. */
    private record Generation(DynamicConfigs dynamic, Map<Configs, TopicSettings> byOverrides) {}

    private final TopicConfigs topics;
    private final int nodeId;
    private volatile Generation current = new Generation(DynamicConfigs.NONE, new ConcurrentHashMap<>());
    private volatile long currentVersion = -1;

    /**
     * Creates an empty cache.
     *
     * @param nodeId the id of this broker, which selects its dynamic configuration
     */
    public TopicSettingsCache(TopicConfigs topics, int nodeId) {
        this.topics = topics;
        this.nodeId = nodeId;
    }

    public TopicSettings of(ClusterImage image, TopicImage topic) {
        return withOverrides(image, image.settings(topic));
    }

    /** Returns the broker's defaults with the configs of a topic or a rule applied. */
    public TopicSettings withOverrides(ClusterImage image, Configs overrides) {
        Generation generation = generation(image);
        TopicSettings known = generation.byOverrides().get(overrides);
        if (known == null) {
            known = topics.settings(overrides, generation.dynamic());
            if (generation.byOverrides().size() >= MAX_ENTRIES) {
                generation.byOverrides().clear();
            }
            generation.byOverrides().put(overrides, known);
        }
        return known;
    }

    private Generation generation(ClusterImage image) {
        if (currentVersion == image.version()) {
            return current;
        }
        DynamicConfigs dynamic = DynamicConfigs.of(image, nodeId);
        if (!dynamic.equals(current.dynamic())) {
            current = new Generation(dynamic, new ConcurrentHashMap<>());
        }
        currentVersion = image.version();
        return current;
    }
}
