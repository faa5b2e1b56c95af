package io.braid.broker.shard;

/** Receives shard events for metrics. Called on shard threads, so implementations must be fast. */
@FunctionalInterface
public interface ShardEvents {
    ShardEvents NONE = (batches, records, bytes) -> {};

    /** Called after a document with {@code batches} batches was appended. */
    void appended(int batches, long records, long bytes);
}
