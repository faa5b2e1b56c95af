package io.braid.image.placement;

/**
 * A pool of shards, indexed from 0 to {@code shardCount - 1}. Shards are only ever appended, but an entire pinned pool can be removed.
 *
 * @param replicationFactor the replication factor of each shard
 * @param rackAware whether the replicas of a shard are spread across the available racks
 * @param wantedReplicationFactor the target replication factor once there are enough brokers; never below the
 *     current one
 * @param uncleanElection whether an out-of-sync replica may lead a leaderless shard, which can lose acknowledged
 *     records; applies only below {@code metadata.version} 17
 */
public record PoolImage(
        int id,
        PoolClass poolClass,
        int replicationFactor,
        boolean rackAware,
        int shardCount,
        int wantedReplicationFactor,
        boolean uncleanElection) {
    /** Pools from this id on are numbered in order of creation. Lower ids are reserved for the first shared pools. */
    public static final int FIRST_SEQUENTIAL_ID = 2;

    /** Creates a pool at its target replication factor, with unclean elections disabled. */
    public PoolImage(int id, PoolClass poolClass, int replicationFactor, boolean rackAware, int shardCount) {
        this(id, poolClass, replicationFactor, rackAware, shardCount, replicationFactor, false);
    }

    /** Returns a copy with a higher shard count. */
    public PoolImage withShards(int count) {
        return new PoolImage(
                id, poolClass, replicationFactor, rackAware, count, wantedReplicationFactor, uncleanElection);
    }

    /** Returns a copy with new settings. The target replication factor decreases only when a pinned shard is reused for a shorter list. */
    public PoolImage with(int newReplicationFactor, int wanted, boolean nowUnclean) {
        boolean shortened = poolClass == PoolClass.PINNED && wanted < replicationFactor;
        int most = Math.max(shortened ? 0 : wantedReplicationFactor, Math.max(wanted, newReplicationFactor));
        return new PoolImage(id, poolClass, newReplicationFactor, rackAware, shardCount, most, nowUnclean);
    }
}
