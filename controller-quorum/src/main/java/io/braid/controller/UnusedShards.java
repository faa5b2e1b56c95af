package io.braid.controller;

import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.EmptyPools;
import io.braid.image.MetadataRecord;
import io.braid.image.placement.ShardImage;
import io.braid.image.replay.ReplayRule;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Removes the pinned shards that no partition and no view uses. The active controller owns an instance, which waits
 * before a removal because the same replica list is often needed again soon.
 *
 * <p>There are about 31,000 ids for pinned shards. Once half are used, an unused shard stays for as long as it has a
 * leader, and an ordinary shard move takes it to the next new list.
 */
public final class UnusedShards {
    static final long GRACE_NS = 60_000_000_000L;
    private static final long CHECK_NS = 2_000_000_000L;

    private final Map<Integer, Long> unusedSinceNs = new HashMap<>();
    private long checkAtNs;

    public UnusedShards(long nowNs) {
        checkAtNs = nowNs;
    }

    /** Returns a removal if one is due. A leaderless shard does not wait, because it raises alerts. */
    public Optional<Command.RemoveShards> due(ClusterImage image, long nowNs) {
        if (nowNs - checkAtNs < 0) {
            return Optional.empty();
        }
        checkAtNs = nowNs + CHECK_NS;
        Map<Integer, ShardImage> unused = in(image);
        unusedSinceNs.keySet().retainAll(unused.keySet());
        unused.keySet().forEach(id -> unusedSinceNs.putIfAbsent(id, nowNs));
        List<Integer> due = unused.values().stream()
                .filter(shard -> shard.leader() == ShardImage.NO_LEADER
                        || (!PinnedShards.areReused(image) && nowNs - unusedSinceNs.get(shard.id()) >= GRACE_NS))
                .map(ShardImage::id)
                .toList();
        return due.isEmpty() ? Optional.empty() : Optional.of(new Command.RemoveShards(due));
    }

    static Decision remove(Command.RemoveShards command, ClusterImage image) {
        Set<Integer> ids = Set.copyOf(command.shardIds());
        List<MetadataRecord> records = removals(image, shard -> ids.contains(shard.id()));
        return Decision.done(records, records.size());
    }

    /** Returns a record for each unused shard that is selected. */
    static List<MetadataRecord> removals(ClusterImage image, Predicate<ShardImage> selected) {
        return in(image).values().stream()
                .filter(selected)
                .<MetadataRecord>map(shard -> new MetadataRecord.PoolRemoved(shard.poolId()))
                .toList();
    }

    /**
     * Restarts on other brokers the shards of empty shared pools whose only replica is being unregistered. A move cannot
     * do that, because it needs a leader.
     */
    static List<MetadataRecord> evacuations(ClusterImage image, int brokerId) {
        List<BrokerImage> running =
                image.brokers().stream().filter(BrokerImage::acceptsReplicas).toList();
        if (!ReplayRule.SHARD_REUSE.appliesAt(image.metadataVersion()) || running.isEmpty()) {
            return List.of();
        }
        Set<Integer> offline = EmptyPools.offlineShards(image);
        List<MetadataRecord> records = new ArrayList<>();
        for (ShardImage shard : image.shards()) {
            if (offline.contains(shard.id())
                    && !image.isPinned(shard.id())
                    && shard.settledReplicas().equals(List.of(brokerId))) {
                int to = running.get(records.size() % running.size()).id();
                records.add(new MetadataRecord.ShardChanged(
                        shard.withReplicas(List.of(to)).with(List.of(to), to)));
            }
        }
        return records;
    }

    static Map<Integer, ShardImage> in(ClusterImage image) {
        Map<Integer, ShardImage> unused = new TreeMap<>();
        PinnedShards.in(image).forEach(shard -> unused.put(shard.id(), shard));
        if (!unused.isEmpty()) {
            image.relocatedTopics().forEach(topic -> topic.relocations().forEachShard(unused::remove));
            image.views()
                    .forEach(view -> view.topic().poolIds().forEach(pool -> unused.remove(ShardImage.id(pool, 0))));
        }
        return unused;
    }
}
