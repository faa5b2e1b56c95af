package io.braid.broker.config;

/**
 * The limits on catch-up replication to this node.
 *
 * @param bytesPerSecond the combined rate for all shards for which this broker is not in the ISR
 * @param concurrentMoves the number of incoming shard moves that are copied concurrently
 */
public record CopyLimits(long bytesPerSecond, int concurrentMoves) {
    public static final CopyLimits NONE = new CopyLimits(Long.MAX_VALUE, Integer.MAX_VALUE);
}
