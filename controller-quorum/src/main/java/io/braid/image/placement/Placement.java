package io.braid.image.placement;

/**
 * The formula that maps a range of a topic's partitions to the shards of a pool: {@code shard(p) = pool[(first + (p -
 * fromPartition) * stride) mod modulus]}. The range ends where the topic's next placement starts. Immutable and shared
 * between topics.
 *
 * @param fromPartition the first partition that it applies to, at least 0
 * @param first the index of the first partition's shard within the pool, below the modulus
 * @param stride the distance in shards between consecutive partitions, coprime to the modulus
 * @param modulus the number of shards used, which is the pool's size when the placement was decided
 */
public record Placement(int fromPartition, int poolId, int first, int stride, int modulus) {
    public Placement {
        if (fromPartition < 0
                || poolId < 0
                || modulus < 1
                || first < 0
                || first >= modulus
                || stride < 1
                || gcd(stride, modulus) != 1) {
            throw new IllegalArgumentException("invalid placement: from=" + fromPartition + " pool=" + poolId
                    + " first=" + first + " stride=" + stride + " modulus=" + modulus);
        }
    }

    /** Returns the id of the shard that holds a partition at or after {@link #fromPartition}. */
    public int shardOf(int partition) {
        long step = (long) (partition - fromPartition) * stride;
        return ShardImage.id(poolId, (int) ((first + step) % modulus));
    }

    private static int gcd(int a, int b) {
        return b == 0 ? a : gcd(b, a % b);
    }
}
