package io.braid.broker.shard.component;

/** A task for the shard thread. */
@FunctionalInterface
public interface ShardMessage {
    /**
     * Runs on the shard thread; must not block.
     *
     * @param nowMs the {@link NodeRuntime#steadyMs} time
     */
    void run(long nowMs);
}
