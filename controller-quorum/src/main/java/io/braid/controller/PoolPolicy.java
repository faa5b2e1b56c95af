package io.braid.controller;

/**
 * The parameters for creating a pool when the first topic needs it.
 *
 * @param shardsPerPool 0 for the default: {@link #SHARDS_ON_ONE_BROKER} or {@link #SHARDS_ON_SEVERAL}
 * @param minBrokers the number of unfenced brokers required to create a pool with a replication factor above 1
 * @param maxPinnedShards the limit on shards for explicit replica lists
 */
public record PoolPolicy(int shardsPerPool, int minBrokers, int maxPinnedShards) {
    public static final String MAX_PINNED_SETTING = "max.pinned.shards";
    public static final int DEFAULT_MAX_PINNED = 256;
    public static final int SHARDS_ON_ONE_BROKER = 16;
    public static final int SHARDS_ON_SEVERAL = 60;
    public static final PoolPolicy DEFAULT = new PoolPolicy(0, 1);

    public PoolPolicy(int shardsPerPool, int minBrokers) {
        this(shardsPerPool, minBrokers, DEFAULT_MAX_PINNED);
    }

    int shards(int brokers) {
        return shardsPerPool > 0 ? shardsPerPool : brokers == 1 ? SHARDS_ON_ONE_BROKER : SHARDS_ON_SEVERAL;
    }
}
