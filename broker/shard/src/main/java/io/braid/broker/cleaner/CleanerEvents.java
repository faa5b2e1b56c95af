package io.braid.broker.cleaner;

import io.braid.log.compact.CompactionResult;

/** Receives the cleaner's events for metrics. Called on the cleaner thread. */
public interface CleanerEvents {
    /** Called after a shard was scanned and its eligible partitions were compacted, which took {@code nanos}. */
    void onScanned(int shard, CompactionResult result, long nanos);

    /** Called when a pass fails. The next round retries it. */
    void onFailed(int shard);

    /** Called after all shards were scanned, with the highest dirty ratio of any partition before compaction. */
    void onRound(double maxDirtyRatio, long nowMs);
}
