package io.braid.controller;

import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.TopicImage;
import io.braid.image.placement.Placement;
import io.braid.image.placement.ShardImage;
import io.braid.image.replay.ReplayRule;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.internals.Topic;

/** Decides the partitions of {@code __share_group_state}: one in each shard of every pool. The partition of a removed
 * shard becomes a spare, which stays empty in the topic's first shard until a new pinned shard reuses it. Pure. */
final class QueueStateShards {
    private static final String NAME = Topic.SHARE_GROUP_STATE_TOPIC_NAME;

    private QueueStateShards() {}

    /** Returns whether a name denotes the state topic. With an older metadata.version, it denotes an unused internal topic. */
    static boolean isStateTopic(String name, ClusterImage image) {
        return ReplayRule.SHARE_GROUPS.appliesAt(image.metadataVersion()) && name.equals(NAME);
    }

    /** Extends a decision with the state partitions for the shards that it creates or removes. */
    static Decision follow(Decision decision, ClusterImage image) {
        Optional<MetadataRecord> change =
                isStateTopic(NAME, image) ? addPartitions(decision, image) : deleteUnusedTopic(decision, image);
        return decision.followedBy(change.stream().toList());
    }

    private static Optional<MetadataRecord> addPartitions(Decision decision, ClusterImage image) {
        if (decision.records().stream()
                .noneMatch(record ->
                        ViewShards.addsShard(record, image) || record instanceof MetadataRecord.PoolRemoved)) {
            return Optional.empty();
        }
        ClusterImage then = image.apply(image.version(), decision.records());
        return then.topic(NAME).flatMap(topic -> {
            ViewShards.Cover all = withSparesReused(topic, then).with(then.pools());
            return all.placements().equals(topic.placements())
                    ? Optional.empty()
                    : Optional.of(
                            new MetadataRecord.PartitionsAdded(topic.id(), all.partitionCount(), all.placements()));
        });
    }

    private static ViewShards.Cover withSparesReused(TopicImage topic, ClusterImage image) {
        Set<Integer> covered = topic.poolIds();
        Iterator<Integer> waiting = PinnedShards.in(image).stream()
                .map(ShardImage::poolId)
                .filter(pool -> !covered.contains(pool))
                .iterator();
        List<Placement> placements = new ArrayList<>(topic.placements());
        int firstPool = placements.get(0).poolId(); // a shared pool, because one precedes the first pinned pool
        for (int i = 1; i < placements.size(); i++) {
            Placement old = placements.get(i);
            boolean spare = old.poolId() == firstPool && old.first() == 0;
            if (spare || image.pool(old.poolId()).isEmpty()) {
                placements.set(
                        i, new Placement(old.fromPartition(), waiting.hasNext() ? waiting.next() : firstPool, 0, 1, 1));
            }
        }
        return new ViewShards.Cover(topic.partitionCount(), placements);
    }

    /**
     * Deletes a manually created topic of this name when share groups become enabled, because its partitions are in the
     * wrong shards. It is empty, because clients cannot write to internal topics.
     */
    private static Optional<MetadataRecord> deleteUnusedTopic(Decision decision, ClusterImage image) {
        boolean enables = decision.records().stream()
                .anyMatch(record -> record instanceof MetadataRecord.MetadataVersionRaised raised
                        && ReplayRule.SHARE_GROUPS.appliesAt(raised.metadataVersion()));
        return enables ? image.topic(NAME).map(topic -> new MetadataRecord.TopicDeleted(topic.id())) : Optional.empty();
    }
}
