package io.braid.broker.metadata;

/** Reports whether the shards that this broker leads accept writes. */
@FunctionalInterface
public interface ShardReadiness {

    /** Treats every shard as ready as soon as it has a leader. */
    ShardReadiness ALWAYS = (shardId, leaderEpoch) -> true;

    /**
     * Returns whether this broker accepts writes as the leader of {@code shardId} in {@code leaderEpoch}. Metadata
     * advertises a leader only when it does, so that a producer that starts immediately does not lose its first batch
     * (KAFKA-15591). Thread-safe and non-blocking.
     */
    boolean acceptsWrites(int shardId, int leaderEpoch);
}
