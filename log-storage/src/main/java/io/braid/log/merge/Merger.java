package io.braid.log.merge;

import io.braid.log.config.RewriteConfig;
import io.braid.log.disk.CorruptBatchException;
import io.braid.log.disk.DurableFiles;
import io.braid.log.disk.IoTask;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.files.LogContext;
import io.braid.log.files.LogFiles;
import io.braid.log.index.ActiveIndex;
import io.braid.log.index.CorruptIndexException;
import io.braid.log.retention.ReclaimSignal;
import io.braid.log.segment.Segment;
import io.braid.log.sorted.CorruptSegmentException;
import io.braid.log.sorted.SegmentManifest;
import io.braid.log.state.CorruptStateException;
import io.braid.log.table.TableReader;
import io.braid.log.write.GroupFlusher;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Merges adjacent sealed segments of a log, one merge at a time: scans for candidates, copies them in steps within the
 * directory's budget, updates the manifest, switches to the new segment and deletes the old files. Scan and copy tasks
 * run one at a time in the merge lane (see {@code MaintenanceLanes}). The manifest update and the deletion run in the
 * housekeeping lane, so that no segment is sealed or deleted concurrently. {@link Compactor} merges the partitions of
 * compacted topics.
 *
 * <p>Owned by the shard thread. Tasks run on background threads and queue their results for the shard thread.
 */
public final class Merger {
    private static final long PIECE_BYTES = 4 << 20;

    /** Freeing less than this does not justify writing a file. */
    private static final long MIN_RECLAIM_BYTES = 16 << 10;

    private static final long IDLE_INTERVAL_MS = 3600_000;
    private static final long FAILED_INTERVAL_MS = 60_000;

    /** An idle log is scanned at least this often within the maximum age of dead bytes. */
    private static final int SCANS_PER_MAX_AGE = 16;

    /** Dead bytes age only once they are sealed, so an active segment with any is sealed after 1/n of that age. */
    private static final int ACTIVE_AGE_SHARE = 8;

    /** A scan that waits longer than this for a commit lets other logs use its permit. */
    private static final long COMMIT_WAIT_MS = 1000;

    /** The pause after a scan, as a multiple of the scan's duration. */
    private static final int PAUSE_RATIO = 20;

    /** The free space that a merge leaves for checkpoints and appends. */
    private static final long SPACE_LEFT_BYTES = 2 << 20;

    /** When the disk is full, even a small gain justifies a merge. */
    private static final double FULL_DISK_DEAD_RATIO = 0.05;

    private final LogContext context;
    private final GroupFlusher flusher;
    private final RewriteConfig config;
    private final MergeBudget budget;
    private final ReclaimSignal reclaim;
    private final LiveManifest manifest;
    private final MergeableLog log;
    /** The usage of each segment at the last scan. Accessed only by tasks that hold the {@link #lane} lock. */
    private final SegmentUsages usage;

    private final Object lane = new Object();
    private final Queue<Runnable> results = new ConcurrentLinkedQueue<>();
    private volatile boolean working;
    private volatile boolean stopped = true;

    // Shard thread only.
    private long horizonLsn;
    /** When {@link #horizonLsn} reaches this LSN, a scan may find more candidates than the last one did. */
    private long waitsForLsn = Long.MAX_VALUE;
    /** Whether a scan may find more candidates than the last one did, even if {@link #reclaim} is unchanged. */
    private boolean changed;

    /** Whether the next scan is likely to find a marked segment. */
    private boolean erasing;

    private long reclaimSeen;
    private long turnSeen;
    private long nextScanMs;
    private long polledMs;
    private long idleScanMs;
    /** Whether a scan is due and waits for the permit. */
    private boolean scanWanted;

    private MergeCandidateScan pending;
    private long pendingSinceMs;
    private AdjacentMerge job;
    private boolean copied;
    private boolean committing;
    private long waitsForCheckpoint;
    private List<Segment> replaced = List.of();

    public Merger(
            LogContext context,
            MergeBudget budget,
            GroupFlusher flusher,
            ReclaimSignal reclaim,
            LiveManifest manifest,
            MergeableLog log) {
        this.context = context;
        this.flusher = flusher;
        this.config = context.config().rewrite();
        this.usage = new SegmentUsages(context.files().directory(), config.maxDeadAgeMs());
        this.budget = budget;
        this.reclaim = reclaim;
        this.manifest = manifest;
        this.log = log;
    }

    /** Starts after recovery, or resumes after a truncation. */
    public void start() throws IOException {
        if (job != null) {
            drop(job);
        }
        changed = true;
        pending = null;
        waitsForCheckpoint = 0;
        results.clear();
        nextScanMs = 0;
        stopped = false;
    }

    /**
     * Cancels the running task, waits for it, and deletes unfinished output. A merged segment that the manifest already
     * lists is kept, so that it can still be installed.
     */
    public void stop() throws IOException {
        stopped = true;
        synchronized (lane) {
            if (job != null && !committing) {
                drop(job);
            }
        }
        budget.leave(context.shard());
    }

    private void drop(AdjacentMerge left) throws IOException {
        job = null;
        copied = false;
        committing = false;
        left.inputs().forEach(segment -> segment.merging(false));
        reclaim.onUnblocked();
        budget.leave(context.shard());
        left.discard();
    }

    /** Sets the LSN below which every in-sync replica has all entries, so that no follower fetches them. */
    public void advanceHorizon(long lsn) {
        horizonLsn = Math.max(horizonLsn, lsn);
    }

    /**
     * Returns whether results that change the set of segments are pending. Housekeeping must not start until they are
     * applied.
     */
    public boolean hasResults() {
        return !results.isEmpty();
    }

    /** Returns whether no scan or merge is under way. */
    public boolean isIdle() {
        return !working && results.isEmpty() && job == null;
    }

    /** Returns whether no merge has an unfinished output or an undeleted input. */
    public boolean isSettled() {
        return job == null && replaced.isEmpty() && manifest.isSettled();
    }

    /** See {@link SegmentUsages#hasAgedDeadBytes}. */
    public boolean hasAgedDeadBytes() {
        return usage.hasAgedDeadBytes();
    }

    /** Makes a scan due after the usual interval, because an erasure has marked segments. */
    public void onMarked() {
        changed = true;
        erasing = true;
    }

    /** Applies the results of finished tasks on the shard thread. */
    public void takeResults() {
        for (Runnable result = results.poll(); result != null; result = results.poll()) {
            result.run();
        }
    }

    /** Returns the bytes that a new checkpoint would allow to be freed, as of the last scan. */
    public long waitsForCheckpoint() {
        return waitsForCheckpoint;
    }

    /** Called when a checkpoint has been scheduled. */
    public void onCheckpoint() {
        waitsForCheckpoint = 0;
    }

    /** Returns the next scan or copy task, if one is due. */
    public Optional<Runnable> next(long nowMs, long checkpointLsn) {
        polledMs = nowMs;
        // An unapplied result may start or end a merge, which would outdate the next task.
        if (working || stopped || hasResults()) {
            return Optional.empty();
        }
        if (job != null) {
            return copied ? Optional.empty() : copy(nowMs);
        }
        if (budget.isClosed() || log.hasArchive()) {
            if (pending != null) {
                pending = null;
                changed = true;
                budget.leave(context.shard());
            }
            return Optional.empty();
        }
        if (pending == null) {
            prepareScan(nowMs, checkpointLsn);
        }
        return pending == null ? Optional.empty() : startScan(nowMs, checkpointLsn);
    }

    /**
     * Takes the snapshot for a scan that is due, but only with the permit. Appends copy the rows that a snapshot holds, so
     * the snapshots of all logs that wait for the permit would double the memory of the tables.
     */
    private void prepareScan(long nowMs, long checkpointLsn) {
        boolean newTurn = reclaim.turn() != turnSeen;
        turnSeen = reclaim.turn();
        scanWanted = (scanWanted || newTurn) && isScanDue(nowMs);
        if (scanWanted && enter()) {
            scanWanted = false;
            changed = false;
            waitsForLsn = Long.MAX_VALUE;
            reclaimSeen = reclaim.count();
            idleScanMs = nowMs + Math.min(IDLE_INTERVAL_MS, config.maxDeadAgeMs() / SCANS_PER_MAX_AGE);
            pending = scan(checkpointLsn);
            pendingSinceMs = nowMs;
        }
    }

    /** Returns the task of the pending scan once its snapshot is committed. */
    private Optional<Runnable> startScan(long nowMs, long checkpointLsn) {
        if (Math.max(pending.lsn(), checkpointLsn) > log.committedLsn()) {
            if (Math.abs(nowMs - pendingSinceMs) >= COMMIT_WAIT_MS) {
                budget.leave(context.shard());
            }
            return Optional.empty();
        }
        MergeCandidateScan scan = pending;
        pending = null;
        if (!enter()) {
            changed = true;
            return Optional.empty();
        }
        working = true;
        return Optional.of(() -> inLane(() -> scan(scan, nowMs)));
    }

    private boolean enter() {
        return erasing ? budget.enterForErasure(context.shard()) : budget.enter(context.shard());
    }

    private boolean isScanDue(long nowMs) {
        boolean hasUpdates = changed || reclaim.count() != reclaimSeen || horizonLsn >= waitsForLsn;
        return nowMs >= nextScanMs && replaced.isEmpty() && (hasUpdates || nowMs >= idleScanMs);
    }

    private MergeCandidateScan scan(long checkpointLsn) {
        return new MergeCandidateScan(
                log.segments().list(),
                log.snapshot(),
                log.nextLsn(),
                reclaim.deaths(),
                horizonLsn,
                checkpointLsn,
                log.active().map(segment -> segment.rows().view()),
                log.active()
                        .filter(segment ->
                                polledMs - segment.firstAppendMs() >= config.maxDeadAgeMs() / ACTIVE_AGE_SHARE)
                        .isPresent());
    }

    private void inLane(IoTask piece) {
        synchronized (lane) {
            try {
                if (!stopped) {
                    piece.run();
                }
            } catch (IOException | RuntimeException e) {
                onFailed(e);
            } finally {
                working = false;
            }
        }
    }

    private void scan(MergeCandidateScan scan, long nowMs) throws IOException {
        long started = context.clock().nowNs();
        boolean full = !context.directory().writable();
        long space = Math.max(0, context.directory().usableSpace() - SPACE_LEFT_BYTES);
        MergePlanner planner = new MergePlanner(new MergePlanner.Limits(
                full ? Math.min(FULL_DISK_DEAD_RATIO, config.minDeadRatio()) : config.minDeadRatio(),
                MIN_RECLAIM_BYTES,
                config.maxDeadAgeMs(),
                config.sortAfterMs(),
                config.mergeSegments(),
                context.config().segmentBytesMax(),
                ActiveIndex.MAX_ROWS));
        MergeCandidateScan.Result found = scan(scan, planner, nowMs, space);
        if (full && found.inputs().isEmpty() && found.deadBytes() > 0) {
            found = scanWithReserve(scan, planner, nowMs, space).orElse(found);
        }
        onFound(scan, found, nowMs, started);
    }

    /** Scans again, counting the reserved disk space as available, because a merge frees more than it uses. */
    private Optional<MergeCandidateScan.Result> scanWithReserve(
            MergeCandidateScan scan, MergePlanner planner, long nowMs, long space) throws IOException {
        MergeCandidateScan.Result found =
                scan(scan, planner, nowMs, space + context.directory().reservedBytes());
        boolean given = !found.inputs().isEmpty() && context.directory().releaseReserve();
        return given ? Optional.of(found) : Optional.empty();
    }

    private void onFound(MergeCandidateScan scan, MergeCandidateScan.Result found, long nowMs, long started) {
        context.events().onSegmentsScanned(context.shard(), found.fileBytes(), found.deadBytes());
        long pauseMs =
                Math.max(config.intervalMs(), PAUSE_RATIO * (context.clock().nowNs() - started) / 1_000_000);
        results.add(() -> onScanned(scan, found, nowMs + pauseMs));
    }

    private MergeCandidateScan.Result scan(MergeCandidateScan scan, MergePlanner planner, long nowMs, long space)
            throws IOException {

        long minActiveBytes = context.config().segmentBytesMin() / 2;
        return scan.run(
                usage,
                planner,
                minActiveBytes,
                nowMs,
                space,
                !context.directory().writable());
    }

    private void onScanned(MergeCandidateScan scan, MergeCandidateScan.Result found, long againMs) {
        waitsForCheckpoint = found.waitsForCheckpoint();
        waitsForLsn = found.waitsForLsn();
        changed |= found.incomplete();
        erasing = found.inputs().stream().anyMatch(Segment::awaitsErasure);
        if (stopped) {
            return;
        }
        if (found.activeIsDead()) {
            log.rollActive();
        }
        boolean there = areAdjacent(found.inputs());
        if (found.inputs().isEmpty() || !there) {
            budget.leave(context.shard());
            nextScanMs = againMs;
            changed |= !there;
            return;
        }
        TableReader partitions;
        try {
            partitions = scan.tables().reader();
        } catch (SegmentDeletedException e) {
            budget.leave(context.shard());
            changed = true;
            return;
        }
        found.inputs().forEach(segment -> segment.merging(true));
        job = new AdjacentMerge(manifest, found.inputs(), log.logTag(), partitions, scan.segments());
        copied = false;
    }

    /** Returns whether the segments still exist and have none between them, which the merged segment would replace too. */
    private boolean areAdjacent(List<Segment> inputs) {
        List<Segment> current = log.segments().all().stream()
                .filter(segment -> !segment.isDropped())
                .toList();
        return Collections.indexOfSubList(current, inputs) >= 0;
    }

    private Optional<Runnable> copy(long nowMs) {
        boolean full = !context.directory().writable();
        boolean erases = job.inputs().stream().anyMatch(Segment::awaitsErasure);
        long granted = full
                ? PIECE_BYTES
                : erases ? budget.takeForErasure(PIECE_BYTES, nowMs) : budget.take(PIECE_BYTES, nowMs);
        if (granted == 0) {
            return Optional.empty();
        }
        working = true;
        AdjacentMerge copying = job;
        return Optional.of(() -> inLane(() -> copy(copying, granted)));
    }

    private void copy(AdjacentMerge copying, long granted) throws IOException {
        long before = copying.bytesRead();
        try {
            if (MergeSlices.advance(copying, granted, context.clock())) {
                results.add(() -> copied |= job == copying);
            }
        } finally {
            budget.settle(granted, copying.bytesRead() - before);
        }
    }

    /** Returns the next task that must run while nothing else changes the segments. */
    public Optional<IoTask> housekeepingDue(boolean unpinned) {
        if (stopped) {
            return Optional.empty();
        }
        if (job != null && copied && !committing && !working) {
            committing = true;
            AdjacentMerge done = job;
            return Optional.of(() -> commit(done));
        }
        if (!replaced.isEmpty() && unpinned) {
            List<Segment> old = replaced;
            return Optional.of(() -> {
                remove(old);
                results.add(() -> replaced = List.of());
            });
        }
        if (!manifest.isSettled() && unpinned && context.directory().writable()) {
            return Optional.of(manifest::settle);
        }
        return Optional.empty();
    }

    private void commit(AdjacentMerge done) throws IOException {
        try {
            done.release();
            Optional<SegmentManifest.Sorted> entry = done.isOutdated() ? Optional.empty() : done.entry();
            if (entry.isEmpty()) {
                results.add(() -> abandon(done));
                return;
            }
            // The entries that made the dropped batches dead must be durable before the batches are removed.
            flusher.flush();
            try {
                manifest.add(entry.get());
            } catch (IOException | RuntimeException e) {
                done.keepFile();
                throw e;
            }
            results.add(() -> onCommitted(done));
        } catch (IOException | RuntimeException e) {
            results.add(() -> abandon(done));
            throw e;
        }
    }

    private void abandon(AdjacentMerge left) {
        if (job == left) {
            try {
                drop(left);
            } catch (IOException e) {
                context.directory().onFailed(e);
            }
        }
    }

    private void onCommitted(AdjacentMerge done) {
        Segment created = done.segment();
        log.replace(done.inputs(), created);
        List<Segment> old = new ArrayList<>(replaced);
        old.addAll(done.inputs());
        replaced = old;
        job = null;
        copied = false;
        committing = false;
        changed = true;
        reclaim.onUnblocked(); // the data may have died during the merge
        budget.leave(context.shard());
        long before = done.inputs().stream()
                .mapToLong(segment -> segment.endPosition())
                .sum();
        context.events().onRewritten(context.shard(), done.inputs().size(), before, created.endPosition());
    }

    /** Closes the replaced segments at a clean shutdown, and deletes their files unless they are pinned. */
    public void finish(boolean unpinned) throws IOException {
        if (unpinned && !replaced.isEmpty()) {
            remove(replaced);
            replaced = List.of();
        }
        for (Segment segment : replaced) {
            segment.closeReplaced();
        }
    }

    /** Deletes segments that have been replaced. Runs as housekeeping. */
    public void remove(List<Segment> old) throws IOException {
        for (Segment segment : old) {
            segment.closeReplaced();
            Files.deleteIfExists(segment.file().path());
            manifest.step().done();
            Files.deleteIfExists(LogFiles.index(segment.file().path()));
            manifest.step().done();
        }
        DurableFiles.force(context.files().directory());
    }

    /**
     * Removes dead segments from the manifest before they are deleted. Runs as housekeeping.
     *
     * @param newest whether they include the newest segment, without which the log would appear to end too early
     */
    public void removeFromManifest(List<Segment> dead, boolean newest) throws IOException {
        List<Integer> removed = dead.stream().map(Segment::ordinal).toList();
        long endLsn = newest ? dead.stream().mapToLong(Segment::endLsn).max().orElseThrow() : 0;
        manifest.change(now -> now.without(removed).gone(endLsn));
    }

    /** Handles a failed merge, which leaves the log unchanged. */
    private void onFailed(Exception cause) {
        if (cause instanceof CorruptSegmentException corruption) {
            results.add(() -> onCorrupt(corruption));
        } else if (cause instanceof CorruptIndexException
                || cause instanceof CorruptBatchException
                || cause instanceof RuntimeException) {
            results.add(() -> onUnusable(cause));
        } else if (!(cause instanceof SegmentDeletedException
                || cause instanceof CorruptStateException
                || cause instanceof ClosedChannelException)) {
            context.directory().onWorkFailed(cause);
        }
        results.add(this::giveUp);
    }

    private void onCorrupt(CorruptSegmentException corruption) {
        if (job == null) {
            return;
        }
        for (Segment segment : job.inputs()) {
            if (segment.ordinal() == corruption.segment()) {
                exclude(segment, corruption.position(), corruption);
            }
        }
    }

    /** Excludes all inputs from merging, because it is unknown which one caused the failure. */
    private void onUnusable(Exception cause) {
        if (job != null) {
            job.inputs().forEach(segment -> exclude(segment, 0, cause));
        }
    }

    private void exclude(Segment segment, long position, Exception cause) {
        if (!segment.isCorrupt()) {
            segment.onCorrupt();
            segment.file().suspect();
            Path file = segment.file().path();
            context.onCorruption(segment.firstLsn(), segment.endLsn(), file, position, "cannot be merged: " + cause);
        }
    }

    private void giveUp() {
        changed = true;
        nextScanMs = polledMs + FAILED_INTERVAL_MS;
        if (job != null) {
            abandon(job);
        } else {
            budget.leave(context.shard());
        }
    }
}
