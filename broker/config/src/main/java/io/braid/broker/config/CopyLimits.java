package io.braid.broker.config;

/**
 * The limits on catch-up replication to this node.
 *
 * @param bytesPerSecond the combined copy rate of all replicas on this broker that are not in the ISR
 * @param concurrentMoves the maximum number of shards that are copied concurrently when shards move to this broker
 */
public record CopyLimits(long bytesPerSecond, int concurrentMoves) {
    public static final CopyLimits NONE = new CopyLimits(Long.MAX_VALUE, Integer.MAX_VALUE);
}
