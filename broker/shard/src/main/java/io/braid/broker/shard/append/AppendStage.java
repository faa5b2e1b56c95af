package io.braid.broker.shard.append;

import org.apache.kafka.common.protocol.Errors;

/**
 * A place where an append may wait before it is written. {@link ShardAppends} lists the stages in order. To the later
 * stages, a held append looks like a request that the network has delayed. Owned by the shard thread.
 */
public interface AppendStage {
    /**
     * Returns false if the task may proceed now. Otherwise this stage must either complete the task, or pass it to
     * {@link ShardAppends#resumeAfter} or {@link ShardAppends#resumeAt}, possibly before this call returns. No task may
     * wait in an offline shard, which runs no timers.
     */
    boolean holds(AppendTask task, long nowMs);

    /** Ends the waits that have timed out. Called about ten times per second. */
    default void tick(long nowMs) {}

    /** Rejects all held tasks with a retriable error, because this broker no longer leads. */
    default void rejectAll(Errors error) {}
}
