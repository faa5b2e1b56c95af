package io.braid.client.consumer;

import io.braid.protocol.scan.ShardPosition;

/** The progress of a {@link Scan} in one shard. Guarded by the {@link Fetcher}'s lock. */
final class ScanCursor {
    static final long NO_FENCE = Long.MAX_VALUE;

    final int shard;

    /** Null until the start has been located. */
    ShardPosition position;

    /** An earlier owner may have consumed the batches before it. From a resume point, or the shard's end in the first response. */
    long fence = NO_FENCE;

    long endOffset; // the shard's end in the last response
    long respondedSerial; // the serial of that response's request
    long caughtUpSerial; // the serial of the last request that reached the end
    boolean behind; // whether the last response did not reach the end; unlike the serials, it survives a rebalance

    /** Whether the shard cannot be scanned, so that all its partitions are fetched by offset. */
    boolean abandoned;

    int leader = AssignedPartition.NO_BROKER;
    int leaderEpoch = AssignedPartition.NO_EPOCH;
    int failures; // consecutive failures; while there are any, the cursor waits until notBeforeNs
    long notBeforeNs;

    ScanCursor(int shard, ShardPosition position) {
        this.shard = shard;
        this.position = position;
    }

    ScanCursor copy() {
        ScanCursor copy = new ScanCursor(shard, position);
        copy.fence = fence;
        copy.behind = behind;
        copy.abandoned = abandoned;
        copy.leader = leader;
        copy.leaderEpoch = leaderEpoch;
        return copy;
    }

    boolean isCaughtUp() {
        return respondedSerial > 0 && caughtUpSerial == respondedSerial;
    }

    boolean isBeforeFence() {
        return position.offset() < fence;
    }
}
