package io.braid.broker.quota;

import io.braid.image.ClusterImage;
import io.braid.image.TopicLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The current usage of a quota that limits a quantity rather than a rate. Immutable.
 *
 * @param holder as in {@link QuotaListener}
 */
public record QuotaLevel(String holder, String quota, double used, double limit) {

    /**
     * Returns the usage of all topic prefix limits.
     *
     * @param stored the stored bytes by prefix, where known
     */
    public static List<QuotaLevel> of(ClusterImage image, Map<String, Long> stored) {
        List<QuotaLevel> levels = new ArrayList<>();
        image.topicLimits().forEach(use -> {
            add(levels, use, TopicLimits.TOPICS, use.topics());
            add(levels, use, TopicLimits.PARTITIONS, use.partitions());
            Long bytes = stored.get(use.prefix());
            if (bytes != null) {
                add(levels, use, TopicLimits.STORED_BYTES, bytes);
            }
        });
        return levels;
    }

    private static void add(List<QuotaLevel> levels, TopicLimits.Usage use, String quota, long has) {
        String limit = use.limits().get(quota);
        if (limit != null) {
            levels.add(new QuotaLevel(QuotaEntity.prefix(use.prefix()).text(), quota, has, Double.parseDouble(limit)));
        }
    }
}
