package io.braid.image;

import io.braid.image.placement.ShardImage;
import io.braid.protocol.records.CommandId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.internals.Topic;

/** Finds the pools that no topic or view uses. Their shards have nothing to lose, so their outage must block nothing. Pure. */
public final class EmptyPools {
    private EmptyPools() {}

    /** Returns the ids of the empty pools. The queue state spans all pools, but has records only for their other topics. */
    public static Set<Integer> in(ClusterImage image) {
        Set<Integer> empty = new HashSet<>();
        image.pools().forEach(pool -> empty.add(pool.id()));
        image.forEachTopicShape(topic -> {
            if (!topic.internal()) {
                empty.removeAll(topic.poolIds());
            }
        });
        // A shape does not identify its topics, so it cannot distinguish these from the queue state.
        for (String name :
                List.of(Topic.GROUP_METADATA_TOPIC_NAME, Topic.TRANSACTION_STATE_TOPIC_NAME, CommandId.CLAIMS_TOPIC)) {
            image.topic(name).ifPresent(topic -> empty.removeAll(topic.poolIds()));
        }
        image.topicShapes(Restore.STAGED).forEach(topic -> empty.removeAll(topic.poolIds()));
        return empty;
    }

    /** Returns the ids of the leaderless shards of empty pools. Visits no topic if all shards have leaders. */
    public static Set<Integer> offlineShards(ClusterImage image) {
        List<ShardImage> offline = image.shards().stream()
                .filter(shard -> shard.leader() == ShardImage.NO_LEADER)
                .toList();
        Set<Integer> empty = offline.isEmpty() ? Set.of() : in(image);
        return offline.stream()
                .filter(shard -> empty.contains(shard.poolId()))
                .map(ShardImage::id)
                .collect(Collectors.toSet());
    }
}
