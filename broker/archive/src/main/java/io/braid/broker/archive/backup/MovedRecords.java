package io.braid.broker.archive.backup;

import io.braid.broker.archive.point.RestorePoint;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.shard.LogHistory;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.placement.ShardImage;
import io.braid.log.catalog.Catalog;
import io.braid.log.remote.ObjectName;
import io.braid.log.remote.ShardKeys;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the shards that have lost records of a restore point which arrived through a later partition move. Such a log can
 * still contain its own part of the point, so it is compared with its {@link ArrivalMarks} and the catalogs of its
 * earlier leaders. Blocks.
 */
record MovedRecords(ObjectStore store, RestorePoint point, ClusterImage image, MetadataSource metadata) {
    /** Returns the shards to which the partitions of a point's topic have moved since. */
    static Set<Integer> destinations(TopicImage atPoint, TopicImage now) {
        Set<Integer> shards = new HashSet<>();
        now.relocations().forEachSwitched(atPoint.relocations(), moved -> {
            if (moved.partition() < atPoint.partitionCount()) {
                shards.add(moved.home().shardId());
            }
        });
        return shards;
    }

    Set<Integer> lostShards(Collection<LogHistory> logs) throws IOException {
        Set<Integer> targets = new HashSet<>();
        image.relocatedTopics().forEach(topic -> topic.relocations().forEachShard(targets::add));
        Map<Integer, Integer> pointEpochs = new HashMap<>();
        point.shards().forEach(shard -> shard.end().ifPresent(end -> pointEpochs.put(shard.shardId(), end.epoch())));
        Map<Integer, Integer> lostEpochs = new HashMap<>();
        for (LogHistory log : logs) {
            if (targets.contains(log.shardId())) {
                int currentEpoch = image.shard(log.shardId()).orElseThrow().leaderEpoch();
                lastLostEpoch(log, pointEpochs.getOrDefault(log.shardId(), 0), currentEpoch)
                        .ifPresent(epoch -> lostEpochs.put(log.shardId(), epoch));
                new ArrivalMarks(image)
                        .lastLostEpoch(log).stream()
                                .filter(epoch -> epoch >= pointEpochs.getOrDefault(log.shardId(), 0))
                                .forEach(epoch -> lostEpochs.merge(log.shardId(), epoch, Math::max));
            }
        }
        Set<Integer> lost = new HashSet<>();
        if (!lostEpochs.isEmpty()) {
            ClusterImage atPoint = point.image(store, image, metadata.temporaryTopicFiles());
            image.relocatedTopics()
                    .forEach(now -> atPoint.topic(now.id()).ifPresent(topic -> lost.addAll(destinations(topic, now))));
            lost.removeIf(shard -> lostEpochs.getOrDefault(shard, -1)
                    < atPoint.shard(shard).map(ShardImage::leaderEpoch).orElse(0));
        }
        return lost;
    }

    /** Compares a log with the newest catalog of each epoch from {@code firstEpoch} on, except the current one. */
    OptionalInt lastLostEpoch(LogHistory log, int firstEpoch, int currentEpoch) throws StoreException {
        ShardKeys keys = new ShardKeys(image.clusterId(), log.shardId());
        Map<Integer, ObjectStore.Listed> newest = new TreeMap<>(Comparator.reverseOrder());
        if (firstEpoch < currentEpoch) {
            store.list(
                    keys.prefix(),
                    object -> keys.objectOf(object.key())
                            .filter(name -> object.key().equals(keys.catalog(name))
                                    && name.epoch() >= firstEpoch
                                    && name.epoch() < currentEpoch)
                            .ifPresent(name -> newest.merge(
                                    name.epoch(), object, (a, b) -> a.modifiedMs() > b.modifiedMs() ? a : b)));
        }
        for (ObjectStore.Listed object : newest.values()) {
            ObjectName name = keys.objectOf(object.key()).orElseThrow();
            long endLsn =
                    Catalog.loadIfIntact(store, keys, name).map(Catalog::endLsn).orElse(0L);
            // A leader stores its first, empty catalog before it commits anything, so that only substitutes for missing
            // marks.
            boolean evidence = endLsn > 0 || !new ArrivalMarks(image).hasMarks(log.shardId());
            if (evidence && !log.hasCommitted(name.epoch(), endLsn)) {
                return OptionalInt.of(name.epoch());
            }
        }
        return OptionalInt.empty();
    }
}
