package io.braid.controller;

import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.placement.PoolClass;
import io.braid.image.placement.Relocation;
import io.braid.image.placement.ShardImage;
import io.braid.image.replay.ReplayRule;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * Finds or creates the shards for the explicit replica lists of one command. Equal lists share a shard.
 *
 * <p>A list that equals the partition's current replicas does not pin it, and neither does an assignment in a cluster
 * with one broker. At least one listed broker must be running, and no added broker may be cordoned.
 *
 * <p>The controller removes a pinned shard a minute after its last partition has left, unless a view covers it. Its
 * archive is deleted an hour later, or when the last restore point that needs it has expired.
 *
 * <p>Once a cluster has created about 16,000 pinned shards, it keeps the unused ones and moves them to new lists, so
 * that it does not run out of ids. A new partition can then briefly have the shard's former replicas too.
 */
final class PinnedShards {
    /** Pool ids are never reused. The highest ones are reserved for shared pools. */
    private static final int POOL_ID_LIMIT = ShardImage.MAX_POOLS - 1024;

    /** Leaves enough ids for the highest value of {@code max.pinned.shards}. */
    static final int REUSE_FROM_POOL_ID = ShardImage.MAX_POOLS / 2;

    private final ClusterImage image;
    private final PoolAllocator pools;
    private final int limit;
    private final Map<List<Integer>, Integer> byReplicas = new HashMap<>();

    /** The unused shards that can move to another list, by id. */
    private final TreeMap<Integer, ShardImage> spare = new TreeMap<>();

    private int count;

    PinnedShards(ClusterImage image, PoolAllocator pools, int limit) {
        this.image = image;
        this.pools = pools;
        this.limit = limit;
        if (areReused(image)) {
            spare.putAll(UnusedShards.in(image));
            spare.values().removeIf(shard -> !shard.settledReplicas().contains(shard.leader()));
        }
        for (ShardImage shard : in(image)) {
            // A shard that is still following a partition to the same list depends on its old brokers.
            byReplicas.merge(
                    shard.target(),
                    shard.id(),
                    (first, next) -> ReplayRule.VIEWS_FOLLOW_MOVES.appliesAt(image.metadataVersion())
                                    && image.shard(first).orElseThrow().moving()
                            ? next
                            : first);
            count++;
        }
    }

    /** Returns whether unused shards are kept and moved to new lists, so that clients cannot use up the remaining ids. */
    static boolean areReused(ClusterImage image) {
        return ReplayRule.SHARD_REUSE.appliesAt(image.metadataVersion()) && image.nextPoolId() >= REUSE_FROM_POOL_ID;
    }

    static List<ShardImage> in(ClusterImage image) {
        return image.pools().stream()
                .filter(pool -> pool.poolClass() == PoolClass.PINNED)
                .map(pool -> image.shard(ShardImage.id(pool.id(), 0)).orElseThrow())
                .toList();
    }

    /**
     * Checks that each list can get a shard.
     *
     * @param current the brokers that already hold the partition, and therefore may be cordoned
     * @throws ApiException if a list is invalid, or the lists need too many shards
     */
    void check(List<List<Integer>> lists, List<Integer> current) {
        Set<List<Integer>> distinct = new LinkedHashSet<>(lists);
        distinct.forEach(replicas -> checkReplicas(replicas, current));
        long more = distinct.stream()
                        .filter(replicas ->
                                !byReplicas.containsKey(replicas) || spare.containsKey(byReplicas.get(replicas)))
                        .count()
                - spare.size();
        if (more > 0 && count + more > limit) {
            throw Errors.POLICY_VIOLATION.exception("each distinct replica list needs a pinned shard, and "
                    + (count + more) + " would exceed " + PoolPolicy.MAX_PINNED_SETTING + "=" + limit
                    + "; use fewer distinct lists, or raise the limit");
        }
        if (more > 0 && pools.nextId() + more > POOL_ID_LIMIT) {
            throw Errors.POLICY_VIOLATION.exception(
                    "the cluster has used all ids for pinned shards; use the replica list of an existing one");
        }
    }

    private void checkReplicas(List<Integer> replicas, List<Integer> current) {
        Set<Integer> seen = new HashSet<>();
        boolean running = false;
        for (int id : replicas) {
            BrokerImage broker = image.broker(id).orElseThrow(() -> invalid("broker " + id + " is not registered"));
            if (!seen.add(id)) {
                throw invalid("broker " + id + " appears twice in a replica list");
            }
            if (broker.cordoned() && !current.contains(id)) {
                throw invalid("broker " + id + " is cordoned");
            }
            running |= !broker.fenced();
        }
        if (!running) {
            throw invalid("none of the brokers " + replicas + " is running");
        }
    }

    /**
     * Returns the rejection of the replica lists for new partitions, if any.
     *
     * @param existing the number of exceptions that the topic has
     */
    Optional<ApiError> checkNew(List<List<Integer>> lists, int partitions, int existing) {
        if (lists.size() != partitions) {
            return Optional.of(new ApiError(
                    Errors.INVALID_REPLICA_ASSIGNMENT,
                    partitions + " new partitions need as many replica lists, not " + lists.size()));
        }
        if (existing + partitions > Limits.MAX_RELOCATIONS) {
            return Optional.of(new ApiError(
                    Errors.POLICY_VIOLATION,
                    "a topic can have at most " + Limits.MAX_RELOCATIONS
                            + " individually placed partitions; omit the assignment"));
        }
        try {
            check(lists, List.of());
            return Optional.empty();
        } catch (ApiException rejection) {
            return Optional.of(ApiError.fromThrowable(rejection));
        }
    }

    /** Returns the shard for a list that has passed the check. */
    int shardFor(List<Integer> replicas) {
        if (!byReplicas.containsKey(replicas) && !spare.isEmpty()) {
            ShardImage reused = spare.firstEntry().getValue();
            pools.movePinned(reused, replicas);
            byReplicas.remove(reused.target(), reused.id());
            byReplicas.put(replicas, reused.id());
        }
        int id = byReplicas.computeIfAbsent(replicas, unused -> {
            count++;
            return pools.createPinned(replicas);
        });
        spare.remove(id);
        return id;
    }

    /** Places new partitions, whose lists have passed the check. */
    List<Relocation> place(int firstPartition, List<List<Integer>> lists) {
        List<Relocation> placed = new ArrayList<>();
        lists.forEach(replicas -> placed.add(Relocation.at(firstPartition + placed.size(), shardFor(replicas))));
        return placed;
    }

    private static ApiException invalid(String message) {
        return Errors.INVALID_REPLICA_ASSIGNMENT.exception(message);
    }
}
