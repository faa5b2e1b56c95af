package io.braid.log.merge;

import io.braid.log.config.RewriteConfig;
import java.util.HashSet;
import java.util.Set;

/**
 * Limits the disk load of merging in a log directory: the bytes read per second, and the number of logs that merge
 * concurrently. Each log runs one merge at a time: either a compaction pass or a merge of adjacent segments.
 * Thread-safe.
 */
public final class MergeBudget {
    private static final long BURST_MS = 1000;

    private int logsAtOnce;
    private long bytesPerSecond;
    private final Set<Integer> merging = new HashSet<>();
    private final Set<Integer> compacting = new HashSet<>();
    private double available;
    /** The part of the available bytes that compaction may use. */
    private double forCompaction;

    private long filledMs = Long.MIN_VALUE;

    public MergeBudget(RewriteConfig config) {
        this.logsAtOnce = config.concurrentLogs();
        this.bytesPerSecond = config.bytesPerSecond();
        this.available = bytesPerSecond;
        this.forCompaction = bytesPerSecond / 2.0;
    }

    /** Changes the limits. Running merges continue. */
    public synchronized void limit(int newLogsAtOnce, long newBytesPerSecond) {
        logsAtOnce = newLogsAtOnce;
        bytesPerSecond = newBytesPerSecond;
        available = Math.min(available, (double) newBytesPerSecond);
        forCompaction = Math.min(forCompaction, newBytesPerSecond / 2.0);
    }

    /** Returns whether merging of adjacent segments is disabled. */
    synchronized boolean isClosed() {
        return logsAtOnce == 0;
    }

    /**
     * Acquires the permit to merge adjacent segments of a shard. Returns false if the log is being compacted or the
     * concurrency limit is reached.
     */
    synchronized boolean enter(int shard) {
        return !compacting.contains(shard)
                && (merging.contains(shard) || (merging.size() < logsAtOnce && merging.add(shard)));
    }

    synchronized void leave(int shard) {
        merging.remove(shard);
    }

    /** Returns whether adjacent segments of a shard are being merged. */
    public synchronized boolean isMerging(int shard) {
        return merging.contains(shard);
    }

    /** Acquires the permit to compact a shard. Returns false if its adjacent segments are being merged. */
    synchronized boolean enterCompaction(int shard) {
        return !merging.contains(shard) && compacting.add(shard);
    }

    synchronized void leaveCompaction(int shard) {
        compacting.remove(shard);
    }

    /** Acquires up to {@code wanted} bytes of read budget. Returns 0 while too little has accumulated. */
    synchronized long take(long wanted, long nowMs) {
        fill(nowMs);
        long piece = Math.min(wanted, bytesPerSecond);
        if (available < piece) {
            return 0;
        }
        available -= piece;
        return piece;
    }

    private void fill(long nowMs) {
        if (filledMs == Long.MIN_VALUE) {
            filledMs = nowMs;
        }
        double more = Math.max(0, Math.min(nowMs - filledMs, BURST_MS)) / 1000.0 * bytesPerSecond;
        available = Math.min((double) bytesPerSecond, available + more);
        forCompaction = Math.min(bytesPerSecond / 2.0, forCompaction + more / 2);
        filledMs = nowMs;
    }

    /** Refunds the budget that was acquired but not used, or charges for reading more than was acquired. */
    synchronized void settle(long taken, long read) {
        available = Math.min((double) bytesPerSecond, available + taken - read);
    }

    /**
     * Charges for the reads of a compaction pass. Compaction has a separate rate limit and does not wait here, but it
     * uses up to half of this budget and so slows down other merges.
     */
    synchronized void spend(long read, long nowMs) {
        fill(nowMs);
        double paid = Math.min(forCompaction, (double) read);
        forCompaction -= paid;
        available -= paid;
    }
}
