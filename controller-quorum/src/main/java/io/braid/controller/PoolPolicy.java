package io.braid.controller;

/**
 * The parameters for creating a pool when the first topic needs it.
 *
 * @param shardsPerPool 0 for the default: {@link #SHARDS_ON_ONE_BROKER} or {@link #SHARDS_ON_SEVERAL}
 * @param minBrokers the number of unfenced brokers required to create a pool with a replication factor above 1
 */
public record PoolPolicy(int shardsPerPool, int minBrokers) {
    public static final int SHARDS_ON_ONE_BROKER = 16;
    public static final int SHARDS_ON_SEVERAL = 60;
    public static final PoolPolicy DEFAULT = new PoolPolicy(0, 1);

    int shards(int brokers) {
        return shardsPerPool > 0 ? shardsPerPool : brokers == 1 ? SHARDS_ON_ONE_BROKER : SHARDS_ON_SEVERAL;
    }
}
