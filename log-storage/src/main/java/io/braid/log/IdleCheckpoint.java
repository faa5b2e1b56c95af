package io.braid.log;

import io.braid.log.config.LogConfig;
import io.braid.log.segment.Segment;

/**
 * Seals the active segment of an idle log and requests a checkpoint, so that a restart after a crash need not read the segment.
 * Only a log whose recovery would be slow qualifies, because small segments are merged later, and the next append must create
 * its own file. Owned by the shard thread.
 */
final class IdleCheckpoint {
    static final long IDLE_MS = 5_000;

    /** The minimum time between two idle checkpoints, which limits the small segments of a log with frequent bursts. */
    static final long INTERVAL_MS = 60_000;

    /** Recovery needs about as long for the index and table rows of a batch as for verifying this many bytes. */
    private static final int BATCH_COST_BYTES = 1024;

    /** An idle log may leave this fraction of the bytes between two regular checkpoints to its recovery. */
    private static final int REPLAY_SHARE = 4;

    private final LogConfig config;
    private final Checkpoints checkpoints;
    private final LogState log;
    private long lastMs = -INTERVAL_MS;

    IdleCheckpoint(LogConfig config, Checkpoints checkpoints, LogState log) {
        this.config = config;
        this.checkpoints = checkpoints;
        this.log = log;
    }

    /** Takes constant time. A log without an active segment has had no append since its recovery or its last roll by age. */
    void poll(long nowMs) {
        Segment active = log.tail().active();
        if (active == null || log.tail().idleMs(nowMs) < IDLE_MS || Math.abs(nowMs - lastMs) < INTERVAL_MS) {
            return;
        }
        // Event loops serve recent writes only until the segment is sealed, so sealing would slow these readers down.
        if (active.hasRecentReaders()) {
            return;
        }
        long costBytes = Math.max(active.endPosition(), checkpoints.bytesSince())
                + (long) BATCH_COST_BYTES * active.rows().rows();
        long minBytes = Math.max(config.segmentBytesMin(), config.checkpointMinBytes() / REPLAY_SHARE);
        // A truncation of a sealed segment replays the log, so uncommitted entries stay in the active one.
        if (costBytes >= minBytes && checkpoints.isWorth(costBytes) && log.committedLsn() >= log.nextLsn()) {
            lastMs = nowMs;
            log.rollActive();
            checkpoints.onIdle();
        }
    }
}
