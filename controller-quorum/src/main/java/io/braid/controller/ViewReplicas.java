package io.braid.controller;

import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.MetadataRecord.RelocationsChanged;
import io.braid.image.TopicImage;
import io.braid.image.placement.PoolClass;
import io.braid.image.placement.PoolImage;
import io.braid.image.placement.Relocation;
import io.braid.image.placement.ShardImage;
import io.braid.image.replay.ReplayRule;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * Keeps views as available as their moved topics. A view's offsets are positions in shards, so it still needs the shards
 * that a topic has left. Once their pool is <em>vacant</em>, which means that no partition has its home there, their replicas can
 * change without affecting any topic: a pinned shard moves to the brokers of the new home, and a shared pool gets its replication factor. Pure.
 *
 * <p>A later reassignment reuses a vacant pinned shard, so repeated moves do not add partitions to the view.
 */
final class ViewReplicas {
    private static final BinaryOperator<ShardImage> WIDER = BinaryOperator.maxBy(
            Comparator.comparingInt((ShardImage shard) -> shard.target().size()).thenComparingInt(ShardImage::id));

    private ViewReplicas() {}

    /** Extends a decision that completes moves or deletes topics with the replica changes of vacant pools. */
    static Decision follow(Decision decision, ClusterImage image) {
        if (!applies(image) || decision.records().stream().noneMatch(record -> leavesPool(record, image))) {
            return decision;
        }
        ClusterImage then = image.apply(image.version(), decision.records());
        List<MetadataRecord> records = new ArrayList<>(decision.records());
        Set<Integer> occupied = occupiedPools(then);
        if (decision.records().stream().anyMatch(RelocationsChanged.class::isInstance)
                || !occupied.equals(occupiedPools(image))) {
            homesByPool(then).forEach((pool, home) -> {
                if (!occupied.contains(pool)) {
                    records.addAll(replicate(then.pool(pool).orElseThrow(), home.target(), then));
                }
            });
        }
        return new Decision(records, decision.result());
    }

    /**
     * Moves vacant pinned shards of views to the replica lists that a command needs. A shard that has followed a partition no longer
     * has its former list, so every move back and forth would otherwise add a shard to the view.
     */
    static List<MetadataRecord> reuse(Command.MovePartitions command, ClusterImage image) {
        Map<List<Integer>, TopicImage> wanted = new LinkedHashMap<>();
        for (MoveStep step : command.steps()) {
            if (step.action() instanceof MoveStep.ToReplicas to) {
                image.topic(step.topicId()).ifPresent(topic -> wanted.putIfAbsent(to.replicas(), topic));
            }
        }
        if (wanted.isEmpty() || !applies(image)) {
            return List.of();
        }
        Set<Integer> occupied = occupiedPools(image);
        List<ShardImage> spare = new ArrayList<>();
        for (ShardImage shard : PinnedShards.in(image)) {
            if (wanted.remove(shard.target()) == null
                    && !occupied.contains(shard.poolId())
                    && shard.leader() != ShardImage.NO_LEADER) {
                spare.add(shard);
            }
        }
        List<MetadataRecord> records = new ArrayList<>();
        wanted.forEach((replicas, topic) -> {
            Set<Integer> viewed = viewedPools(topic, image);
            spare.stream()
                    .filter(shard ->
                            viewed.contains(shard.poolId()) && shard.target().size() == replicas.size())
                    .findFirst()
                    .ifPresent(shard -> {
                        spare.remove(shard);
                        records.addAll(move(shard, replicas, image));
                    });
        });
        return records;
    }

    private static boolean applies(ClusterImage image) {
        return ReplayRule.VIEWS_FOLLOW_MOVES.appliesAt(image.metadataVersion())
                && !image.views().isEmpty()
                && !image.relocatedTopics().isEmpty();
    }

    private static boolean leavesPool(MetadataRecord record, ClusterImage image) {
        if (record instanceof RelocationsChanged moved) {
            return image.topic(moved.topicId())
                    .filter(topic -> moved.changed().stream()
                            .anyMatch(now -> now.partition() < topic.partitionCount()
                                    && ShardImage.poolId(topic.shardOf(now.partition()))
                                            != ShardImage.poolId(now.home().shardId())))
                    .isPresent();
        }
        return record instanceof MetadataRecord.TopicDeleted;
    }

    private static Set<Integer> occupiedPools(ClusterImage image) {
        Set<Integer> pools = new HashSet<>();
        image.forEachTopicShape(topic -> {
            if (!topic.isView() && !topic.isQueueState()) {
                pools.addAll(topic.homePoolIds());
            }
        });
        return pools;
    }

    private static Set<Integer> viewedPools(TopicImage topic, ClusterImage image) {
        Set<Integer> pools = new HashSet<>();
        image.views().stream()
                .filter(view -> view.covers(topic.name()))
                .forEach(view -> pools.addAll(view.topic().poolIds()));
        return pools;
    }

    /** Returns the shard that each pool of a view follows: the home of its leftovers, or else of any moved partition in the view. */
    private static Map<Integer, ShardImage> homesByPool(ClusterImage image) {
        Map<Integer, ShardImage> homes = new TreeMap<>();
        Map<Integer, ShardImage> ofLeftovers = new TreeMap<>();
        for (TopicImage topic : image.relocatedTopics()) {
            List<ShardImage> moved = new ArrayList<>();
            topic.relocations().forEach(each -> {
                if (each.hasMoved()) {
                    ShardImage home = image.shardOf(topic, each.partition());
                    moved.add(home);
                    each.leftovers().stream()
                            .filter(Relocation.Leftover::isViewed)
                            .forEach(leftover -> ofLeftovers.merge(
                                    ShardImage.poolId(leftover.location().shardId()), home, WIDER));
                }
            });
            moved.stream()
                    .reduce(WIDER)
                    .ifPresent(home -> viewedPools(topic, image).forEach(pool -> homes.merge(pool, home, WIDER)));
        }
        homes.putAll(ofLeftovers);
        return homes;
    }

    /** Returns no records if the pool needs no change, or if the brokers cannot accept replicas. */
    private static List<MetadataRecord> replicate(PoolImage pool, List<Integer> home, ClusterImage image) {
        int factor = Math.max(pool.replicationFactor(), home.size());
        if (pool.poolClass() != PoolClass.PINNED) {
            return PoolDecisions.alter(new Command.AlterPool(pool.id(), factor, Optional.empty()), image)
                    .records();
        }
        ShardImage shard = image.shard(ShardImage.id(pool.id(), 0)).orElseThrow();
        if (shard.target().containsAll(home)) {
            return List.of();
        }
        List<Integer> target = Stream.concat(home.stream(), shard.target().stream())
                .distinct()
                .limit(factor)
                .toList();
        List<MetadataRecord> records =
                new ArrayList<>(List.of(new MetadataRecord.PoolChanged(pool.id(), factor, pool.uncleanElection())));
        List<MetadataRecord> moved = move(shard, target, image.apply(image.version(), records));
        records.addAll(moved);
        return moved.isEmpty() ? List.of() : records;
    }

    private static List<MetadataRecord> move(ShardImage shard, List<Integer> target, ClusterImage image) {
        return MoveDecisions.move(new Command.MoveShards(List.of(new Command.ShardMove(shard.id(), target))), image)
                .records();
    }
}
