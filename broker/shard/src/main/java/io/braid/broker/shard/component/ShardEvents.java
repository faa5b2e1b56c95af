package io.braid.broker.shard.component;

/** Receives shard events for metrics. Called on shard threads, so implementations must be fast. */
@FunctionalInterface
public interface ShardEvents {
    ShardEvents NONE = (batches, records, bytes) -> {};

    /** Called after one write to the log, which appended {@code batches} batches. */
    void appended(int batches, long records, long bytes);
}
