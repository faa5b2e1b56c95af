package io.braid.broker.group.store;

import io.braid.broker.coordinator.CheckpointPass;
import io.braid.broker.coordinator.CoordinatorPosition;
import io.braid.broker.coordinator.ReplicaRecords;
import io.braid.protocol.limit.RetryDelay;
import java.util.Optional;

/** Decides from the bounds of a followed partition's log when a {@link CheckpointPass} is worth its cost. Owned by one thread. */
public final class CheckpointSchedule {
    static final long MIN_CHECK_MS = 100;
    static final long MAX_CHECK_MS = 5_000;

    /** A declined pass is repeated when the replay has doubled, or after this many times its records have been written. */
    private static final int DECLINED_RETRY_FACTOR = 32;

    private final long minRecords;
    private Optional<CoordinatorPosition> checkpoint = Optional.empty();
    private boolean unverified;
    private long interval;
    private long declinedRecords;
    private long passedOffset;
    private long checkedOffset;
    private long quietChecks;

    /** @param hasCheckpoint whether a checkpoint exists, which the first pass must compare with the log */
    public CheckpointSchedule(long minRecords, boolean hasCheckpoint) {
        this.minRecords = minRecords;
        this.interval = minRecords;
        this.unverified = hasCheckpoint;
    }

    public boolean isDue(ReplicaRecords log) {
        if (unverified || checkpoint.filter(position -> !position.isWithin(log)).isPresent()) {
            return true;
        }
        long records = recordsToReplay(log);
        return records >= interval
                && (records >= 2 * declinedRecords
                        || log.highWatermark() - passedOffset >= DECLINED_RETRY_FACTOR * declinedRecords);
    }

    /**
     * Records the result of a pass.
     *
     * @param log the log when the pass started
     */
    public void onPassed(CheckpointPass.Result result, ReplicaRecords log) {
        unverified = false;
        checkpoint = result.checkpoint();
        interval = checkpoint.isPresent() ? result.interval() : minRecords;
        declinedRecords = result.declined() ? recordsToReplay(log) : 0;
        passedOffset = log.highWatermark();
    }

    /** Returns the delay until the next check, which is short only while a large log grows. */
    public long nextCheckMs(ReplicaRecords log) {
        boolean large = log.highWatermark() - log.logStartOffset() >= minRecords;
        quietChecks = large && log.highWatermark() != checkedOffset ? 0 : quietChecks + 1;
        checkedOffset = log.highWatermark();
        return RetryDelay.after(quietChecks, MIN_CHECK_MS, MAX_CHECK_MS);
    }

    private long recordsToReplay(ReplicaRecords log) {
        return log.highWatermark()
                - checkpoint.map(CoordinatorPosition::nextOffset).orElse(log.logStartOffset());
    }
}
