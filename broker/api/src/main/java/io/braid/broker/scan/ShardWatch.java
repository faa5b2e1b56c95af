package io.braid.broker.scan;

import io.braid.broker.handler.DataSignal;
import io.braid.broker.shard.read.CommittedLog;
import io.braid.broker.shard.read.ShardSnapshots;
import io.braid.broker.shard.read.ViewMarks;
import io.braid.broker.shard.replica.FetchInterest;
import io.braid.log.read.LogOrderReader;
import io.braid.protocol.scan.ShardPosition;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A connection's interest in one shard. It remembers where the log ended at the last snapshot, and whether the scanned
 * partitions were written since. An idle shard therefore needs no snapshot, and other batches are skipped unread.
 *
 * <p>The shard signals at any time. All other methods belong to the thread that runs the connection's current step.
 */
final class ShardWatch implements FetchInterest {
    /** Limits the age of the remembered end, because entries other than batches move it without a signal. */
    private static final long MAX_AGE_NS = TimeUnit.SECONDS.toNanos(1);

    private final int shardId;
    private final DataSignal signal;
    private final boolean kept;

    private volatile ScannedKeys topics = ScannedKeys.NONE;

    private volatile boolean changed;
    private volatile boolean topicsChanged;

    /** Null unless the last snapshot succeeded. */
    private ShardPosition end;

    /** Identifies the open log and the leader epoch of {@link #end}. */
    private ViewMarks tenure;

    private long capturedNs;
    private LogOrderReader reader;

    /** @param kept whether the connection has the memory to keep this object between requests */
    ShardWatch(int shardId, DataSignal signal, boolean kept) {
        this.shardId = shardId;
        this.signal = signal;
        this.kept = kept;
    }

    int shardId() {
        return shardId;
    }

    boolean isKept() {
        return kept;
    }

    LogOrderReader reader() {
        LogOrderReader result = reader == null ? new LogOrderReader() : reader;
        reader = kept ? result : null;
        return result;
    }

    /** Returns whether the log still ends at a position, and the next write to these topics will be signaled. */
    boolean isIdleAt(ShardPosition position, ScannedKeys wanted, long nowNs) {
        return !changed && topics.covers(wanted) && position.equals(end) && nowNs - capturedNs < MAX_AGE_NS;
    }

    /** Registers with the shard and gives all cursors the same snapshot. Requires exclusive access to the shard. */
    void capture(ShardSnapshots shard, List<ShardCursor> cursors, ScannedKeys wanted, long nowNs) {
        long from = Long.MAX_VALUE;
        for (ShardCursor cursor : cursors) {
            long offset = cursor.position().offset();
            from = offset == ShardPosition.END ? from : Math.min(from, offset);
        }
        ShardPosition unwrittenFrom = !topicsChanged && topics.covers(wanted) ? end : null;
        topics = wanted;
        changed = false;
        topicsChanged = false;
        end = null;
        CommittedLog log = shard.committedLog(from, this).orElse(null);
        if (log == null) {
            return;
        }
        if (log.log().marks() != tenure) {
            tenure = log.log().marks();
            reader = null; // The log may have been truncated.
            unwrittenFrom = null;
        }
        end = log.positionAt(log.endOffset());
        capturedNs = nowNs;
        for (ShardCursor cursor : cursors) {
            cursor.onSnapshot(log, cursor.position().equals(unwrittenFrom));
        }
    }

    @Override
    public void onShardData(long topicIdMsb, long topicIdLsb, int storedAs, int bytes) {
        if (topics.mayContain(topicIdLsb, storedAs)) {
            onData(bytes);
        } else if (!changed) {
            changed = true;
        }
    }

    @Override
    public void onData(int bytes) {
        topicsChanged = true;
        changed = true;
        signal.add(bytes);
    }

    @Override
    public void onChange() {
        onData(DataSignal.WAKE_IMMEDIATELY);
    }
}
