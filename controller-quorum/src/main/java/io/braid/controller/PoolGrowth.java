package io.braid.controller;

import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.MetadataRecord.ShardChanged;
import io.braid.image.placement.PoolClass;
import io.braid.image.placement.PoolImage;
import io.braid.image.placement.ShardImage;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * Extends a pool to brokers that joined after it was created. The pool gains shards whose preferred leaders are the new
 * brokers, as many per broker as the existing brokers have on average. Existing partitions keep their shards, so no
 * data moves; new topics and added partitions are spread across all shards.
 *
 * <p>A pool that was created with too few brokers reaches its target replication factor through {@link #due}, which the
 * active controller calls.
 */
public final class PoolGrowth {
    private PoolGrowth() {}

    /**
     * Appends shards for any brokers that are not the preferred leader of a shard in the pool.
     *
     * @param running all unfenced brokers, sorted by id
     * @param records receives the resulting records
     * @return the pool after the change
     */
    static PoolImage grow(PoolImage pool, ClusterImage image, List<BrokerImage> running, List<MetadataRecord> records) {
        BitSet preferred = new BitSet();
        for (ShardImage shard : image.shards()) {
            if (shard.poolId() == pool.id()) {
                preferred.set(shard.replicas().get(0));
            }
        }
        List<Integer> added = new ArrayList<>();
        for (int i = 0; i < running.size(); i++) {
            if (!preferred.get(running.get(i).id())) {
                added.add(i);
            }
        }
        int each = preferred.isEmpty() ? 0 : Math.max(1, pool.shardCount() / preferred.cardinality());
        long count = pool.shardCount() + (long) each * added.size();
        if (pool.poolClass() == PoolClass.PINNED
                || running.size() < pool.replicationFactor()
                || count > ShardImage.MAX_PER_POOL) {
            return pool;
        }
        int index = pool.shardCount();
        for (int round = 0; round < each; round++) {
            for (int leader : added) {
                List<Integer> replicas = ReplicaPlacement.replicas(running, pool.replicationFactor(), leader, round);
                records.add(new ShardChanged(newShard(pool.id(), index++, replicas)));
            }
        }
        return pool.withShards(index);
    }

    /** Creates an empty shard. All replicas are in sync, and the first one is the leader. */
    static ShardImage newShard(int poolId, int index, List<Integer> replicas) {
        return newShard(poolId, index, replicas, replicas);
    }

    /** Creates an empty shard. The running replicas are in sync, and the first of them is the leader. */
    static ShardImage newShard(int poolId, int index, List<Integer> replicas, List<Integer> running) {
        int leader = running.get(0);
        return new ShardImage(ShardImage.id(poolId, index), replicas, running, leader, 0, 0, leader);
    }

    /** Returns a command that adds replicas to a pool below its target replication factor, if brokers are available. */
    public static Optional<Command.AlterPool> due(ClusterImage image) {
        long running =
                image.brokers().stream().filter(BrokerImage::acceptsReplicas).count();
        return image.pools().stream()
                .filter(pool -> Math.min(running, pool.wantedReplicationFactor()) > pool.replicationFactor())
                .findFirst()
                .map(pool -> new Command.AlterPool(
                        pool.id(), (int) Math.min(running, pool.wantedReplicationFactor()), Optional.empty()));
    }
}
