package io.braid.broker;

import io.braid.broker.config.key.TopicKeys;
import io.braid.image.ClusterImage;
import io.braid.image.ImageChanges;
import io.braid.image.TopicImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the shards for which {@code follower.replication.throttled.replicas} names this broker. A shard replicates as
 * one log, so naming one of its partitions throttles all of them. Pure; owned by the thread that applies images.
 */
final class ThrottledShards {
    private static final String KEY = TopicKeys.FOLLOWER_THROTTLED_REPLICAS.name();

    private final int brokerId;
    /** The number of entries that name each shard, by shard id. */
    private final Map<Integer, Integer> entries = new HashMap<>();

    private ClusterImage counted = ClusterImage.EMPTY;

    ThrottledShards(int brokerId) {
        this.brokerId = brokerId;
    }

    /** Returns the ids of the named shards. Scans only the topics that have changed, unless a prefix rule has. */
    @SuppressWarnings("ReferenceEquality") // images share unchanged rules
    Set<Integer> in(ClusterImage image) {
        ClusterImage before = counted;
        counted = image;
        if (image.prefixRules() != before.prefixRules() || before == ClusterImage.EMPTY) {
            recount(image);
        } else if (image != before) {
            ImageChanges changes = image.changesSince(before);
            changes.topicsDeleted().forEach(topic -> count(before, topic, -1));
            changes.topicsCreated().forEach(topic -> count(image, topic, 1));
            for (TopicImage topic : changes.topicsChanged()) {
                count(before, before.topic(topic.id()).orElseThrow(), -1);
                count(image, topic, 1);
            }
        }
        return Set.copyOf(entries.keySet());
    }

    /** Reads only the topics that may inherit the config from a rule. */
    private void recount(ClusterImage image) {
        entries.clear();
        image.countTopicShapes((shape, topics) -> count(shape, shape.configs().get(KEY), topics));
        for (String prefix : image.prefixRules().outermostPrefixes(rule -> rule.containsKey(KEY))) {
            image.topicsWithPrefix(prefix).stream()
                    .filter(topic -> !topic.configs().containsKey(KEY))
                    .forEach(topic -> count(image, topic, 1));
        }
    }

    private void count(ClusterImage image, TopicImage topic, int change) {
        count(topic, image.settings(topic).get(KEY), change);
    }

    private void count(TopicImage topic, String replicas, int change) {
        if (replicas != null) {
            for (int shardId : namedShards(topic, replicas)) {
                entries.merge(shardId, change, (old, added) -> old + added == 0 ? null : old + added);
            }
        }
    }

    private List<Integer> namedShards(TopicImage topic, String replicas) {
        List<Integer> shardIds = new ArrayList<>();
        for (String item : replicas.split(",", -1)) {
            String replica = item.strip();
            if (replica.equals("*")) {
                return topic.shardIds();
            }
            if (TopicKeys.THROTTLED_REPLICA.matcher(replica).matches()) {
                int colon = replica.indexOf(':');
                long partition = Long.parseLong(replica, 0, colon, 10);
                if (Long.parseLong(replica, colon + 1, replica.length(), 10) == brokerId
                        && partition < topic.partitionCount()) {
                    shardIds.add(topic.shardOf((int) partition));
                }
            }
        }
        return shardIds;
    }

    /** Releases the image that was scanned last. The next call to {@link #in} starts over. */
    void reset() {
        entries.clear();
        counted = ClusterImage.EMPTY;
    }
}
