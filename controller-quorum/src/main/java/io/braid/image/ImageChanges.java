package io.braid.image;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;

/**
 * The differences between two images of a cluster. A topic that was deleted and recreated with the same name appears as
 * one deletion and one creation. The topic lists create their elements on access and use 4 bytes per topic, so they may be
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

    static ImageChanges between(ClusterImage before, ClusterImage after) {
        TopicTable old = before.topics;
        TopicTable now = after.topics;
        IntStream.Builder created = IntStream.builder();
        IntStream.Builder deleted = IntStream.builder();
        IntStream.Builder changed = IntStream.builder();
        boolean[] mirrorStates = new boolean[1];
        BiPredicate<TopicPage, TopicPage> hasOtherChanges = (one, other) -> {
            boolean shared = one.sharesEntriesWith(other);
            mirrorStates[0] |= shared && !one.equals(other);
            return !shared;
        };
        now.forEachSlotNotIn(old, hasOtherChanges, slot -> {
            int oldSlot = old.slotOf(now, slot);
            if (oldSlot == TopicTable.NO_SLOT) {
                created.add(slot);
            } else if (!old.topic(oldSlot).equals(now.topic(slot))) {
                changed.add(slot);
            }
        });
        old.forEachSlotNotIn(now, hasOtherChanges, slot -> {
            if (now.slotOf(old, slot) == TopicTable.NO_SLOT) {
                deleted.add(slot);
            }
        });
        boolean[] configs = new boolean[1];
        after.configs.difference(
                before.configs,
                (was, is) -> configs[0] |= (is == null ? was : is).type() != ClusterImage.STORE_CLAIM_RESOURCE);
        return new ImageChanges(
                topicsIn(now, created),
                topicsIn(old, deleted),
                topicsIn(now, changed),
                changedShards(before, after),
                before.pools != after.pools
                        && before.pools().stream()
                                .anyMatch(pool -> after.pool(pool.id()).isEmpty()),
                changedBrokers(before, after),
                configs[0],
                mirrorStates[0]);
    }

    private static List<TopicImage> topicsIn(TopicTable table, IntStream.Builder collected) {
        int[] slots = collected.build().toArray();
        return slots.length == 0
                ? List.of()
                : new AbstractList<>() {
                    @Override
                    public TopicImage get(int index) {
                        return table.topic(slots[index]);
                    }

                    @Override
                    public int size() {
                        return slots.length;
                    }
                };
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
