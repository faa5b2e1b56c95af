package io.braid.image;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The differences between two images of a cluster. A topic that was deleted and recreated with the same name appears as
 * one deletion and one creation.
 *
 * @param topicsCreated the new topics
 * @param topicsDeleted the deleted topics, in their old state
 * @param topicsChanged the topics with new partitions or configs, in their new state
 * @param shardsChanged the new and changed shards, in their new state
 * @param brokersChanged the ids of added, changed and removed brokers
 * @param configsChanged whether any non-topic config changed
 */
public record ImageChanges(
        List<TopicImage> topicsCreated,
        List<TopicImage> topicsDeleted,
        List<TopicImage> topicsChanged,
        List<ShardImage> shardsChanged,
        List<Integer> brokersChanged,
        boolean configsChanged) {

    static ImageChanges between(ClusterImage before, ClusterImage after) {
        List<TopicImage> created = new ArrayList<>();
        List<TopicImage> deleted = new ArrayList<>();
        List<TopicImage> changed = new ArrayList<>();
        after.byId.difference(before.byId, (old, now) -> {
            if (old == null) {
                created.add(now);
            } else if (now == null) {
                deleted.add(old);
            } else {
                changed.add(now);
            }
        });
        boolean[] configs = new boolean[1];
        after.configs.difference(before.configs, (old, now) -> configs[0] = true);
        return new ImageChanges(
                created, deleted, changed, changedShards(before, after), changedBrokers(before, after), configs[0]);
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
