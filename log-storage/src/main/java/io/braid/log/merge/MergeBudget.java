package io.braid.log.merge;

import io.braid.log.config.RewriteConfig;
import io.braid.protocol.limit.TokenBucket;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Limits the disk load of merging in a log directory: the bytes read per second, and the number of logs that merge
 * concurrently. Each log runs one merge at a time: either a compaction pass or a merge of adjacent segments.
 * Thread-safe.
 */
public final class MergeBudget {
    /** The factor by which a paced erasure stays below the rate limit. */
    public static final int PACED_SLOWDOWN = 4;

    private static final double BURST_SECONDS = 1;
    private static final int NO_SHARD = -1;

    private int logsAtOnce;

    private final Set<Integer> merging = new HashSet<>();
    /** The merging shard that holds the erasures' permit. */
    private int erasing = NO_SHARD;

    private final Set<Integer> compacting = new HashSet<>();
    private final TokenBucket reads;
    /** The part of the available bytes that compaction may use. */
    private final TokenBucket forCompaction;

    /** Limits the reads that search for erased data. */
    private final TokenBucket forSearch;

    /** Limits the searches and rewrites of erasures while they are {@link #paced}. */
    private final TokenBucket forPaced;

    private boolean paced;

    /** The latest wall-clock time, and the sum of its forward steps, because it can be set back. */
    private long filledMs;

    private long elapsedNs;

    public MergeBudget(RewriteConfig config) {
        this.logsAtOnce = config.concurrentLogs();
        this.reads = new TokenBucket((double) config.bytesPerSecond(), BURST_SECONDS);
        this.forCompaction = new TokenBucket(reads.rate() / 2, BURST_SECONDS);
        this.forSearch = new TokenBucket(reads.rate() / 2, BURST_SECONDS);
        this.forPaced = new TokenBucket(reads.rate() / PACED_SLOWDOWN, BURST_SECONDS);
    }

    /** Changes the limits. Running merges continue. */
    public synchronized void limit(int newLogsAtOnce, long newBytesPerSecond) {
        logsAtOnce = newLogsAtOnce;
        reads.rate((double) newBytesPerSecond);
        forCompaction.rate(reads.rate() / 2);
        forPaced.rate(reads.rate() / PACED_SLOWDOWN);
        paceErasures(paced);
    }

    /** Slows erasures down, so that they delay fewer requests, or returns them to the full rate. Running work follows. */
    public synchronized void paceErasures(boolean slowly) {
        paced = slowly;
        forSearch.rate((slowly ? forPaced : reads).rate() / 2);
    }

    /** Returns whether merging of adjacent segments is disabled. */
    public synchronized boolean isClosed() {
        return logsAtOnce == 0;
    }

    /**
     * Acquires the permit to merge adjacent segments of a shard. Returns false if the log is being compacted or the
     * concurrency limit is reached.
     */
    synchronized boolean enter(int shard) {
        int others = merging.size() - (erasing == NO_SHARD ? 0 : 1);
        return !compacting.contains(shard) && (merging.contains(shard) || (others < logsAtOnce && merging.add(shard)));
    }

    /** Like {@link #enter}, but prefers a permit that only erasures get. Otherwise each of their merges would wait for a scan of every log. */
    synchronized boolean enterForErasure(int shard) {
        if (erasing == NO_SHARD && !isClosed() && !compacting.contains(shard) && merging.add(shard)) {
            erasing = shard;
        }
        return enter(shard);
    }

    synchronized void leave(int shard) {
        merging.remove(shard);
        if (erasing == shard) {
            erasing = NO_SHARD;
        }
    }

    /** Returns whether adjacent segments of a shard are being merged. */
    public synchronized boolean isMerging(int shard) {
        return merging.contains(shard);
    }

    /** Acquires the permit to compact a shard. Returns false if its adjacent segments are being merged. */
    synchronized boolean enterCompaction(int shard) {
        return !merging.contains(shard) && compacting.add(shard);
    }

    synchronized boolean isCompacting(int shard) {
        return compacting.contains(shard);
    }

    public synchronized long bytesPerSecond() {
        return (long) reads.rate();
    }

    synchronized void leaveCompaction(int shard) {
        compacting.remove(shard);
    }

    /** Acquires up to {@code wanted} bytes of read budget. Returns 0 while too little has accumulated. */
    synchronized long take(long wanted, long nowMs) {
        fill(nowMs);
        long piece = Math.min(wanted, (long) reads.rate());
        if (reads.available() < piece) {
            return 0;
        }
        reads.charge((double) piece);
        return piece;
    }

    /** Like {@link #take} for a merge that removes erased data. */
    synchronized long takeForErasure(long wanted, long nowMs) {
        if (!paced) {
            return take(wanted, nowMs);
        }
        fill(nowMs);
        long piece = Math.min(wanted, (long) forPaced.rate());
        long granted = forPaced.available() < piece ? 0 : take(piece, nowMs);
        forPaced.charge((double) granted);
        return granted;
    }

    private void fill(long nowMs) {
        elapsedNs += TimeUnit.MILLISECONDS.toNanos(Math.max(0, Math.min(nowMs - filledMs, 1000)));
        reads.at(elapsedNs);
        forCompaction.at(elapsedNs);
        forSearch.at(elapsedNs);
        forPaced.at(elapsedNs);
        filledMs = nowMs;
    }

    /** Refunds the budget that was acquired but not used, or charges for reading more than was acquired. */
    synchronized void settle(long taken, long read) {
        reads.charge((double) (read - taken));
    }

    /**
     * Charges for the reads of a compaction pass. Compaction has a separate rate limit and does not wait here, but it
     * uses up to half of this budget and so slows down other merges.
     */
    synchronized void spend(long read, long nowMs) {
        fill(nowMs);
        double paid = Math.min(forCompaction.available(), (double) read);
        forCompaction.charge(paid);
        reads.charge(paid);
    }

    /** Charges for the reads of a search, which shares the half of compaction. Returns the nanoseconds that it must pause. */
    public synchronized long spendOnSearch(long read, long nowMs) {
        spend(read, nowMs);
        forSearch.charge((double) read);
        forPaced.charge(paced ? read : 0.0);
        return Math.min(forSearch.debtNs(), TimeUnit.SECONDS.toNanos(1));
    }
}
