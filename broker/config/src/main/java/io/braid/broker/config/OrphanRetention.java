package io.braid.broker.config;

import io.braid.broker.config.key.RuleKeys;
import io.braid.broker.config.key.TopicKeys;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import java.util.Map;
import java.util.Set;

/**
 * The retention of a copy whose source topic was deleted. The link pins the last known retention in the copy's own
 * settings, so that later changes to rules cannot shorten it. Stateless.
 */
public final class OrphanRetention {
    private static final Set<String> KEYS =
            Set.of(TopicKeys.CLEANUP.name(), TopicKeys.RETENTION_MS.name(), TopicKeys.RETENTION_BYTES.name());

    private OrphanRetention() {}

    /** Returns the settings that pin a retention. */
    public static Map<String, String> pinned(TopicSettings settings) {
        String policy = !settings.compact() ? "delete" : settings.delete() ? "compact,delete" : "compact";
        return Map.of(
                TopicKeys.CLEANUP.name(),
                policy,
                TopicKeys.RETENTION_MS.name(),
                Long.toString(settings.delete() ? settings.retentionMs() : -1),
                TopicKeys.RETENTION_BYTES.name(),
                Long.toString(settings.delete() ? settings.retentionBytes() : -1));
    }

    /**
     * Returns whether retention runs on a copy. Under a rule for empty topics, the source routinely expires and deletes a
     * topic while the link is interrupted. Any other orphan keeps its records for the operator.
     */
    public static boolean applies(ClusterImage image, TopicImage topic) {
        if (!topic.isOrphanedCopy() || !topic.configs().keySet().containsAll(KEYS)) {
            return false;
        }
        String emptyMs = image.settings(topic).get(RuleKeys.EMPTY_RETENTION_MS.name());
        return emptyMs != null && RuleKeys.EMPTY_RETENTION_MS.type().parse(emptyMs) >= 0;
    }
}
