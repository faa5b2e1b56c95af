package io.braid.image;

import io.braid.image.config.ConfigResourceType;
import java.util.Map;

/** The settings that keep restored data from expiring before an operator has seen it. Pure. */
public final class RetentionPause {
    public static final String TOPIC_KEY = "retention.paused";
    public static final String CLUSTER_KEY = "log.retention.paused";

    /**
     * The hidden topic config that records who has set {@link #TOPIC_KEY}. Without it, the pause belongs to the restore that
     * created the topic, if any.
     */
    public static final String OWNER_KEY = "retention.paused.by";

    public static final String BY_RESTORE = "restore";
    public static final String BY_OPERATOR = "operator";

    /** The command that ends the pause of a cluster. */
    public static final String RESUME_COMMAND = "braid brokers alter --all --delete-config " + CLUSTER_KEY;

    private RetentionPause() {}

    public static boolean coversCluster(ClusterImage image) {
        return isSet(image.config(ConfigResourceType.BROKER, ""), CLUSTER_KEY);
    }

    /** A topic cannot opt out of the cluster's pause, because its setting may be a leftover from before the restore. */
    public static boolean covers(ClusterImage image, TopicImage topic) {
        return coversCluster(image) || isSet(image.settings(topic), TOPIC_KEY);
    }

    /** Returns whether the cluster or any topic has the setting. Ignores rules, which no restore creates. */
    public static boolean coversAny(ClusterImage image) {
        boolean[] any = {coversCluster(image)};
        image.forEachTopicShape(topic -> any[0] |= isSet(topic.configs(), TOPIC_KEY));
        return any[0];
    }

    /** Updates the owner in a topic's configs after a client has set or deleted {@link #TOPIC_KEY}. */
    public static void onAltered(Map<String, String> configs) {
        if (isSet(configs, TOPIC_KEY)) {
            configs.put(OWNER_KEY, BY_OPERATOR);
        } else {
            configs.remove(OWNER_KEY);
        }
    }

    /** Returns whether a topic has its own pause, and no restore is known to have set it. */
    public static boolean isByOperator(ClusterImage image, TopicImage topic) {
        String owner = topic.configs().get(OWNER_KEY);
        return isSet(topic.configs(), TOPIC_KEY)
                && (owner == null
                        ? image.restores().all().stream().noneMatch(restore -> restore.created(topic))
                        : owner.equals(BY_OPERATOR));
    }

    private static boolean isSet(Map<String, String> settings, String key) {
        String value = settings.get(key);
        return value != null && Boolean.parseBoolean(value.trim());
    }
}
