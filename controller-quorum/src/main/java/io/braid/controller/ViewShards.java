package io.braid.controller;

import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.MetadataRecord.PartitionsAdded;
import io.braid.image.MetadataRecord.ShardChanged;
import io.braid.image.MetadataRecord.TopicCreated;
import io.braid.image.TopicImage;
import io.braid.image.ViewImage;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import io.braid.image.placement.PoolClass;
import io.braid.image.placement.PoolImage;
import io.braid.image.placement.ShardImage;
import io.braid.image.replay.ReplayRule;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides the partitions of views: one for each shard of each pool that a view covers. A view covers a pool from the moment the pool has a topic under its
 * prefix, so the outage of an unrelated pool does not affect it. Partitions are only ever appended, so existing partitions and offsets keep their meaning. Pure.
 */
final class ViewShards {
    private ViewShards() {}

    /** The count and placements of a view's partitions. */
    record Cover(int partitionCount, List<Placement> placements) {
        static final Cover NONE = new Cover(0, List.of());

        static Cover of(ViewImage view) {
            return new Cover(view.topic().partitionCount(), view.topic().placements());
        }

        /** Adds a partition for every shard of the pools that is not yet covered. */
        Cover with(Collection<PoolImage> pools) {
            List<Placement> all = new ArrayList<>(placements);
            int count = partitionCount;
            for (PoolImage pool : pools) {
                int covered = shardsOf(pool.id());
                if (covered < pool.shardCount()) {
                    all.add(new Placement(count, pool.id(), covered, 1, pool.shardCount()));
                    count += pool.shardCount() - covered;
                }
            }
            return new Cover(count, List.copyOf(all));
        }

        /**
         * Returns the number of the pool's shards that the view has partitions for; they are always the lowest-indexed
         * ones. Each placement reaches the end of the pool as it was at the time, so the highest modulus is that
         * number.
         */
        private int shardsOf(int poolId) {
            int covered = 0;
            for (Placement placement : placements) {
                covered = placement.poolId() == poolId ? Math.max(covered, placement.modulus()) : covered;
            }
            return covered;
        }
    }

    /** Returns whether a pool can hold topics that views cover. Views exclude internal and compacted topics. */
    static boolean mayHold(PoolImage pool) {
        return pool.poolClass() != PoolClass.INTERNAL_AND_COMPACTED;
    }

    /** Returns whether views cover only the pools they need. With an older metadata.version, they cover all. */
    static boolean areSelective(ClusterImage image) {
        return ReplayRule.SELECTIVE_VIEWS.appliesAt(image.metadataVersion());
    }

    /** Extends a decision with the partitions that views need for the shards that it creates and the partitions that it places. */
    static Decision follow(Decision decision, ClusterImage image) {
        List<ViewImage> views = new ArrayList<>(image.views());
        Map<Integer, List<TopicImage>> placedByPool = new HashMap<>();
        boolean addsShards = false;
        for (MetadataRecord record : decision.records()) {
            addsShards |= addsShard(record, image);
            if (record instanceof TopicCreated created) {
                TopicImage topic = created.topic();
                topic.asView().ifPresent(views::add);
                if (areSelective(image) && topic.storesUserRecords()) {
                    topic.poolIds().forEach(pool -> add(placedByPool, pool, topic));
                }
            } else if (record instanceof MetadataRecord.RelocationsChanged moved) {
                TopicImage topic = image.topic(moved.topicId()).orElseThrow();
                moved.changed().stream()
                        .map(each -> ShardImage.poolId(each.destination()))
                        .distinct()
                        .forEach(pool -> add(placedByPool, pool, topic));
            } else if (record instanceof PartitionsAdded added && areSelective(image)) {
                image.topic(added.topicId())
                        .filter(topic -> !topic.internal())
                        .ifPresent(topic -> add(
                                placedByPool,
                                Placements.of(added.placements()).last().poolId(),
                                topic));
            }
        }
        if (!addsShards && views.stream().noneMatch(view -> lacksPool(view, placedByPool))) {
            return decision;
        }
        ClusterImage then = image.apply(image.version(), decision.records());
        List<MetadataRecord> records = new ArrayList<>(decision.records());
        for (ViewImage view : then.views()) {
            Cover all = Cover.of(view)
                    .with(then.pools().stream()
                            .filter(ViewShards::mayHold)
                            .filter(pool -> !areSelective(image)
                                    || covers(view, pool.id())
                                    || showsAny(view, placedByPool.getOrDefault(pool.id(), List.of())))
                            .toList());
            if (all.partitionCount() > view.topic().partitionCount()) {
                records.add(new PartitionsAdded(view.topic().id(), all.partitionCount(), all.placements()));
            }
        }
        return new Decision(records, decision.result());
    }

    private static void add(Map<Integer, List<TopicImage>> placedByPool, int pool, TopicImage topic) {
        placedByPool.computeIfAbsent(pool, id -> new ArrayList<>()).add(topic);
    }

    private static boolean lacksPool(ViewImage view, Map<Integer, List<TopicImage>> placedByPool) {
        return placedByPool.entrySet().stream()
                .anyMatch(pool -> !covers(view, pool.getKey()) && showsAny(view, pool.getValue()));
    }

    private static boolean covers(ViewImage view, int poolId) {
        return Cover.of(view).shardsOf(poolId) > 0;
    }

    private static boolean showsAny(ViewImage view, List<TopicImage> topics) {
        return topics.stream().anyMatch(topic -> view.covers(topic.name()));
    }

    static boolean addsShard(MetadataRecord record, ClusterImage image) {
        return record instanceof ShardChanged changed
                && image.shard(changed.shard().id()).isEmpty();
    }
}
