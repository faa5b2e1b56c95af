package io.braid.broker.shard;

import io.braid.broker.shard.replica.FetchResult;
import io.braid.broker.shard.replica.FollowerPosition;
import java.util.function.Consumer;

/** The follower side of this broker's shards. Thread-safe. Callbacks are always invoked, on any thread. */
public interface FollowerShards {
    /** Reports the shard's next fetch position. */
    void position(int shardId, Consumer<FollowerPosition> position);

    /**
     * Appends entries, truncates the log or records the commit LSN, then reports the next fetch position, even if the
     * response was stale and was dropped. Takes ownership of the response's entries, whose memory must stay valid until
     * the callback.
     */
    void apply(FetchResult response, Consumer<FollowerPosition> position);

    /** Like {@link #apply} for a small response, which may be applied on the calling thread. */
    void applyInline(FetchResult response, Consumer<FollowerPosition> position);
}
