package io.braid.broker.shard;

/** A task for the shard thread. */
@FunctionalInterface
interface ShardMessage {
    /**
     * Runs on the shard thread; must not block.
     *
     * @param nowMs the {@link NodeRuntime#steadyMs} time
     */
    void run(long nowMs);
}
