package io.braid.image;

import io.braid.image.config.ConfigResourceType;
import io.braid.image.placement.ShardImage;
import io.braid.image.placement.ShardList;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The differences between two images of a cluster. A topic that was deleted and recreated with the same name appears as
 * one deletion and one creation. The topic lists create their elements on access, so they may be
 * very long; their order is unspecified.
 *
 * @param topicsCreated the new topics
 * @param topicsDeleted the deleted topics, in their old state
 * @param topicsChanged the topics with new partitions, configs, relocations or mirror state, in their new state
 * @param shardsChanged the new and changed shards, in their new state
 * @param shardsRemoved whether any shard was removed
 * @param brokersChanged the ids of added, changed and removed brokers
 * @param configsChanged whether any non-topic config changed, except for claims on the object store
 * @param mirrorStatesChanged whether a promotion changed the mirror state of further topics, which {@code topicsChanged} omits
 */
public record ImageChanges(
        List<TopicImage> topicsCreated,
        List<TopicImage> topicsDeleted,
        List<TopicImage> topicsChanged,
        List<ShardImage> shardsChanged,
        boolean shardsRemoved,
        List<Integer> brokersChanged,
        boolean configsChanged,
        boolean mirrorStatesChanged) {

    @SuppressWarnings("ReferenceEquality")
    static ImageChanges between(ClusterImage before, ClusterImage after) {
        TopicChanges topics = TopicChanges.between(before.topics, after.topics);
        boolean[] configs = new boolean[1];
        after.configs.difference(
                before.configs,
                (was, is) -> configs[0] |= (is == null ? was : is).type() != ConfigResourceType.STORE_CLAIMS.id());
        return new ImageChanges(
                topics.created(),
                topics.deleted(),
                topics.changed(),
                changedShards(before, after),
                before.pools != after.pools
                        && before.pools().stream()
                                .anyMatch(pool -> after.pool(pool.id()).isEmpty()),
                changedBrokers(before, after),
                configs[0],
                topics.mirrorStates());
    }

    @SuppressWarnings("ReferenceEquality") // shared lists need no comparison
    private static List<ShardImage> changedShards(ClusterImage before, ClusterImage after) {
        List<ShardImage> changed = new ArrayList<>();
        for (int pool = 0; pool < after.shards.length; pool++) {
            ShardList now = after.shards[pool];
            ShardList old = pool < before.shards.length ? before.shards[pool] : null;
            if (now != null && now != old) {
                now.changesSince(old == null ? ShardList.EMPTY : old, changed::add);
            }
        }
        return changed;
    }

    @SuppressWarnings("ReferenceEquality")
    private static List<Integer> changedBrokers(ClusterImage before, ClusterImage after) {
        if (before.brokers == after.brokers) {
            return List.of();
        }
        List<Integer> changed = new ArrayList<>();
        for (BrokerImage now : after.brokers) {
            if (!before.broker(now.id()).equals(Optional.of(now))) {
                changed.add(now.id());
            }
        }
        for (BrokerImage old : before.brokers) {
            if (after.broker(old.id()).isEmpty()) {
                changed.add(old.id());
            }
        }
        return changed;
    }
}
