package io.braid.log;

import io.braid.log.index.ActiveIndex;
import io.braid.log.segment.Segment;
import io.braid.log.state.StateBudget;
import io.braid.log.state.StateRuns;
import io.braid.log.table.LogTables;
import io.braid.log.table.RowEviction;
import java.util.List;

/**
 * Keeps a log's tables and in-memory indexes within the node's {@link StateBudget}. It evicts cached rows, and when
 * too much is unflushed, rolls the active segment and requests a flush. Owned by the shard thread.
 */
final class TableMemory implements AutoCloseable {
    /** An append normally starts the next segment. If none arrives for this long, the log is left without one. */
    private static final long ROLL_WAIT_MS = 200;

    /** The interval at which a stuck eviction or a failed flush is retried, and unused memory is released. */
    private static final long RETRY_MS = 1000;

    private static final int NONE = -1;

    private final StateBudget.Account account;
    private final Checkpoints checkpoints;
    private final LogState log;

    private boolean flushWanted;
    private long wantedSinceMs;

    /** The segment that must be rolled before the flush. */
    private int rolling = NONE;

    /** The runs at the start of the last requested flush, until it ends or is retried. */
    private StateRuns flushingFrom;

    private long retriedMs;

    TableMemory(StateBudget budget, Checkpoints checkpoints, LogState log) {
        this.account = budget.open();
        this.checkpoints = checkpoints;
        this.log = log;
    }

    /**
     * Reports the log's memory, and frees some if the budget requires it.
     *
     * @param busy whether a housekeeping task, which may be a flush, is running
     */
    void poll(long nowMs, boolean busy) {
        LogTables tables = log.tables();
        RowEviction eviction = tables.eviction();
        if (Math.abs(nowMs - retriedMs) >= RETRY_MS) {
            retriedMs = nowMs;
            eviction.retry();
            eviction.shrink();
            log.views().releaseTables();
            flushingFrom = busy ? flushingFrom : null;
        }
        flushingFrom = flushingFrom == tables.runs() ? flushingFrom : null;
        boolean flushing = flushWanted || flushingFrom != null || checkpoints.awaitsCommit() || !checkpoints.canWrite();
        long indexBytes = indexBytes();
        account.report(
                tables.cachedBytes() + indexBytes, tables.unflushedBytes() + indexBytes, flushing, !eviction.isStuck());
        long excess = account.excessBytes();
        if (excess > 0) {
            log.views().releaseTables();
            eviction.evict(excess);
        }
        if (!flushing && (account.shouldFlush() || (excess > 0 && eviction.needsFlush()))) {
            requestFlush(nowMs);
        }
        if (isRolling() && (isFlushBehind() || Math.abs(nowMs - wantedSinceMs) >= ROLL_WAIT_MS)) {
            log.rollActive();
        }
    }

    /** See {@link StateBudget.Account#isFlushBehind}. */
    boolean isFlushBehind() {
        return account.isFlushBehind();
    }

    private long indexBytes() {
        List<Segment> segments = log.segments().all();
        long rows = 0;
        for (int i = segments.size() - 1; i >= 0 && !segments.get(i).isSealed(); i--) {
            rows += segments.get(i).rows().rows();
        }
        return rows * ActiveIndex.ROW_BYTES;
    }

    private void requestFlush(long nowMs) {
        Segment active = log.tail().active();
        flushWanted = true;
        wantedSinceMs = nowMs;
        rolling = active == null || active.rows().rows() == 0 ? NONE : active.ordinal();
        log.tail().rollEarly(rolling);
    }

    private boolean isRolling() {
        Segment active = log.tail().active();
        return flushWanted && active != null && active.ordinal() == rolling;
    }

    /** Returns whether a flush should start now that all rolled segments are sealed. */
    boolean isFlushDue() {
        return flushWanted && !isRolling();
    }

    void onFlushStarted() {
        flushWanted = false;
        flushingFrom = log.tables().runs();
    }

    @Override
    public void close() {
        account.close();
    }
}
