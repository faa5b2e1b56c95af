package io.braid.broker.shard.replica;

import io.braid.log.table.CopyState;

/** Completes changes as a shard would, without a log. */
public final class FakeCopy {

    private FakeCopy() {}

    /** Commits a change, and returns the position after it. */
    public static CopyPosition commit(PartitionCopy copy) {
        long end = copy.endOffset();
        CopyState state = new CopyState(end, copy.batches().sourceEpoch(), 0, -1, copy.syncedMs(), copy.fault());
        CopyPosition after = new CopyPosition(copy.logStartOffset(), end, 0, end, state);
        copy.complete(null, after, 1);
        return after;
    }

    public static void reject(PartitionCopy copy, CopyRejection reason) {
        copy.complete(reason, CopyPosition.EMPTY, 1);
    }
}
