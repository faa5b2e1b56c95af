package io.braid.log;

import io.braid.log.config.LogListener;
import io.braid.log.disk.DurableFiles;
import io.braid.log.disk.LogFullException;
import io.braid.log.files.DirectoryState;
import io.braid.log.files.LogContext;
import io.braid.log.files.LogFiles;
import io.braid.log.files.Preallocation;
import io.braid.log.index.CorruptIndexException;
import io.braid.log.index.IndexSnapshot;
import io.braid.log.index.SegmentIndexWriter;
import io.braid.log.index.SegmentInfo;
import io.braid.log.merge.LiveManifest;
import io.braid.log.merge.Merger;
import io.braid.log.recovery.IndexRepair;
import io.braid.log.retention.DeadSegments;
import io.braid.log.retention.ReclaimSignal;
import io.braid.log.segment.FilePins;
import io.braid.log.segment.SealedFiles;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentList;
import io.braid.log.segment.SegmentSet;
import io.braid.log.sorted.SegmentManifest;
import io.braid.log.table.Checkpoint;
import io.braid.log.write.GroupFlusher;
import io.braid.log.write.SegmentPreallocator;
import io.braid.log.write.SegmentWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Schedules a log's background work. Each kind of task has a <em>lane</em>, which runs one task at a time. The kinds
 * are: preallocating the next file, flushing, merging, housekeeping (sealing segments in order, writing checkpoints,
 * deleting segments), and preparing pages ahead of the writer, which is a short task. The shard thread polls for due
 * tasks and collects their results. Tasks run on background threads and use only immutable or thread-safe state.
 */
final class MaintenanceLanes {
    /** A checkpoint is written when the log has grown by this multiple of the checkpoint size. */
    private static final int CHECKPOINT_RATIO = 8;

    private static final int CHECKPOINTS_KEPT = 2;

    /** A checkpoint is also written when it would free this multiple of its own size in disk space. */
    private static final int SPACE_RATIO = 2;

    private final int shard;
    private final LogFiles files;
    private final LogListener events;
    private final DirectoryState directory;
    private final GroupFlusher flusher;
    private final SegmentPreallocator preallocator;
    private final FilePins pins;
    private final ReclaimSignal reclaim;
    private final Merger merger;
    private final LiveManifest manifest;
    private final LogState log;

    private final Object housekeeping = new Object();
    private final Queue<Sealed> sealed = new ConcurrentLinkedQueue<>();
    private final Queue<List<Segment>> dead = new ConcurrentLinkedQueue<>();

    private volatile boolean stopped;
    /** Incremented by {@link #stop}, which cancels the tasks handed out earlier. */
    private final AtomicInteger round = new AtomicInteger();

    private volatile boolean forcing;
    private volatile boolean housekeepingInFlight;
    private volatile boolean checkpointWritten;
    private volatile boolean indexRepaired;
    private volatile long checkpointBytes;
    private volatile long oldestCheckpointLsn;

    // Shard thread only.
    /**
     * The flusher's count of appended bytes at the newest checkpoint. After recovery it starts negative, so that the
     * replayed bytes count toward the next checkpoint.
     */
    private long checkpointedBytes;

    private long unflushedSinceMs = -1;
    /** The value of {@link #reclaim} at the last search for dead segments, or -1 if there was none. */
    private long reclaimSeen = -1;

    /**
     * A postponed search for dead segments. It runs once no truncation can remove the entries that made the data dead,
     * or the checkpoint that recovery needs after the segments are deleted.
     */
    private DeadSegments pendingSearch;

    private record Sealed(Segment segment, SegmentInfo info) {}

    MaintenanceLanes(
            LogContext context,
            GroupFlusher flusher,
            SegmentPreallocator preallocator,
            FilePins pins,
            ReclaimSignal reclaim,
            Merger merger,
            LiveManifest manifest,
            LogState log) {
        this.shard = context.shard();
        this.files = context.files();
        this.events = context.events();
        this.directory = context.directory();
        this.flusher = flusher;
        this.preallocator = preallocator;
        this.pins = pins;
        this.reclaim = reclaim;
        this.merger = merger;
        this.manifest = manifest;
        this.log = log;
    }

    /** Starts after recovery. */
    void start(long bytesSince, SegmentManifest recovered) throws IOException {
        List<Path> checkpoints = files.checkpoints();
        oldestCheckpointLsn =
                checkpoints.isEmpty() ? -1 : LogFiles.checkpointLsn(checkpoints.get(checkpoints.size() - 1));
        checkpointedBytes = flusher.appendedBytes() - bytesSince;
        checkpointBytes = checkpoints.isEmpty() ? 0 : Files.size(checkpoints.get(0));
        unflushedSinceMs = -1;
        reclaimSeen = -1;
        pendingSearch = null;
        sealed.clear();
        dead.clear();
        manifest.start(recovered);
        merger.start();
        preallocator.start();
        stopped = false;
    }

    /** Like {@link #start}, after a truncation that kept the log open. */
    void restart() throws IOException {
        start(bytesSinceCheckpoint(), manifest.current());
    }

    private long bytesSinceCheckpoint() {
        return flusher.appendedBytes() - checkpointedBytes;
    }

    /** Waits for the running housekeeping task. Pending and new tasks do nothing until {@link #start}. */
    void stop() throws IOException {
        stopped = true;
        round.incrementAndGet();
        merger.stop();
        synchronized (housekeeping) {
            preallocator.stop();
        }
    }

    /** Delivers the results of finished tasks on the shard thread. */
    void takeResults(BiConsumer<Segment, SegmentInfo> onSealed, Consumer<List<Segment>> onDeleted) {
        for (Sealed done = sealed.poll(); done != null; done = sealed.poll()) {
            onSealed.accept(done.segment(), done.info());
            reclaim.raise();
        }
        for (List<Segment> removed = dead.poll(); removed != null; removed = dead.poll()) {
            onDeleted.accept(removed);
            directory.pollSpace();
        }
        if (checkpointWritten || indexRepaired) {
            checkpointWritten = false;
            indexRepaired = false;
            reclaim.raise();
        }
        if (!housekeepingInFlight || stopped) {
            merger.takeResults();
        }
    }

    /** Returns the most urgent due task whose lane is free. */
    Optional<Runnable> next(long nowMs) {
        SegmentWriter writer = log.tail().writer();
        Optional<Runnable> pages =
                writer == null ? Optional.empty() : writer.pagesAhead().take();
        if (pages.isPresent()) {
            return pages;
        }
        if (preallocator.isFree(nowMs)) {
            Optional<SegmentPreallocator.NextFile> file = log.tail().nextFile();
            if (file.isPresent()) {
                return Optional.of(preallocator.create(file.get(), nowMs));
            }
        }
        if (!forcing && forceIsDue(nowMs)) {
            forcing = true;
            return Optional.of(this::force);
        }
        if (!housekeepingInFlight && sealed.isEmpty() && dead.isEmpty() && !merger.hasResults()) {
            Optional<Merger.Task> work = housekeepingDue(nowMs);
            if (work.isPresent()) {
                housekeepingInFlight = true;
                int scheduledRound = round.get();
                return Optional.of(() -> runHousekeeping(work.get(), scheduledRound));
            }
        }
        return merger.next(nowMs, oldestCheckpointLsn);
    }

    private boolean forceIsDue(long nowMs) {
        long bytes = flusher.unflushedBytes();
        if (bytes == 0) {
            unflushedSinceMs = -1;
            return false;
        }
        if (unflushedSinceMs < 0) {
            unflushedSinceMs = nowMs;
        }
        boolean due = bytes >= directory.config().flushBytes()
                || nowMs - unflushedSinceMs >= directory.config().flushIntervalMs();
        if (due) {
            unflushedSinceMs = -1;
        }
        return due;
    }

    private Optional<Merger.Task> housekeepingDue(long nowMs) {
        for (Segment segment : log.segments().withCompacted()) {
            if (segment.indexHealth() == Segment.IndexHealth.CORRUPT) {
                int logTag = log.tail().logTag();
                return Optional.of(() -> repairIndex(segment, log.segments(), logTag));
            }
            if (segment.inMemory() != null) {
                SegmentList older = log.segments().list();
                return Optional.of(() -> seal(segment, older, nowMs));
            }
        }
        Optional<Merger.Task> rewritten = merger.housekeepingDue(!pins.isPinned());
        if (rewritten.isPresent()) {
            return rewritten;
        }
        boolean dataDied = reclaim.count() != reclaimSeen;
        long threshold = Math.max(directory.config().checkpointMinBytes(), CHECKPOINT_RATIO * checkpointBytes);
        boolean forSpace = merger.waitsForCheckpoint()
                >= Math.max(directory.config().segmentBytesMin() / 2, SPACE_RATIO * checkpointBytes);
        if (forSpace || bytesSinceCheckpoint() >= (directory.writable() || !dataDied ? threshold : 1)) {
            checkpointedBytes = flusher.appendedBytes();
            merger.onCheckpoint();
            Checkpoint.Snapshot snapshot = log.checkpoint();
            IndexSnapshot index = log.index();
            long commitLsn = log.committedLsn();
            int keep = forSpace ? 1 : CHECKPOINTS_KEPT;
            return Optional.of(() -> checkpoint(snapshot, index, commitLsn, keep));
        }
        if (dataDied && pendingSearch == null) {
            reclaimSeen = reclaim.count();
            pendingSearch = new DeadSegments(
                    log.segments().list(), log.tables().partitions.snapshot(), log.nextLsn());
        }
        long certain = Math.max(oldestCheckpointLsn, pendingSearch == null ? 0 : pendingSearch.lsn());
        if (pendingSearch != null && !pins.isPinned() && certain <= log.committedLsn()) {
            DeadSegments search = pendingSearch;
            pendingSearch = null;
            return Optional.of(() -> delete(search));
        }
        return Optional.empty();
    }

    private void runHousekeeping(Merger.Task work, int scheduledRound) {
        synchronized (housekeeping) {
            try {
                if (!isCanceled(scheduledRound)) {
                    work.run();
                }
            } catch (LogFullException e) {
                directory.pollSpace();
            } catch (CorruptIndexException e) {
                // The index was marked as corrupt. It is rebuilt next, and then this task is retried.
            } catch (IOException | RuntimeException e) {
                directory.onWorkFailed(e);
            } finally {
                housekeepingInFlight = false;
            }
        }
    }

    private boolean isCanceled(int scheduledRound) {
        return stopped || scheduledRound != round.get();
    }

    private void force() {
        try {
            flusher.flush();
        } catch (IOException e) {
            // The flusher has notified the directory, and all further appends and flushes fail.
        } finally {
            forcing = false;
        }
    }

    /** Rebuilds a corrupt index file, or marks the index as lost if that fails. */
    private void repairIndex(Segment segment, SegmentSet segments, int logTag) throws IOException {
        Path index = LogFiles.index(segment.file().path());
        String outcome;
        try {
            IndexRepair.rebuild(segment, segments, logTag);
            segment.onIndexRebuilt();
            outcome = "corrupt index rebuilt from its segment";
        } catch (CorruptIndexException e) {
            throw e; // an older segment's index is corrupt and is repaired first
        } catch (IOException | RuntimeException e) {
            if (e instanceof IOException io && Preallocation.isNoSpace(io)) {
                throw e;
            }
            segment.onIndexLost();
            outcome = "corrupt index cannot be rebuilt: " + e;
        }
        indexRepaired = true;
        events.onCorruption(shard, segment.firstLsn(), segment.firstLsn(), index, 0, outcome);
    }

    /** Writes a rolled segment's index and moves its file out of Chronicle's directory. */
    private void seal(Segment segment, SegmentList older, long nowMs) throws IOException {
        SegmentInfo info = writeIndex(segment, older, nowMs);
        sealed.add(new Sealed(segment, info));
    }

    private SegmentInfo writeIndex(Segment segment, SegmentList older, long nowMs) throws IOException {
        Path path = segment.file().path();
        if (!path.getParent().equals(files.directory())) {
            flusher.flush();
            SealedFiles.cutAndMove(files, segment);
            files.removeQueueIfUnused(path.getParent());
        }
        SegmentInfo info = new SegmentInfo(
                segment.ordinal(),
                segment.ordinal(),
                segment.firstLsn(),
                segment.endLsn(),
                segment.endPosition(),
                nowMs);
        Segment.InMemory rolled = segment.inMemory();
        SegmentIndexWriter.write(
                LogFiles.index(segment.file().path()), info, rolled.partitions(), rolled.rows(), older);
        return info;
    }

    private void checkpoint(Checkpoint.Snapshot snapshot, IndexSnapshot index, long commitLsn, int keep)
            throws IOException {
        flusher.flush();
        int unindexed = snapshot.at().firstUnindexedSegment();
        long bytes = Checkpoint.write(
                files.checkpoint(snapshot.at().lsn()),
                snapshot,
                row -> index.newestBelow(snapshot.partitions(), row, unindexed));
        prune(commitLsn, keep);
        checkpointBytes = bytes;
        checkpointWritten = true;
    }

    /** Deletes old checkpoints, keeping the newest {@code keep} and all back to the newest committed one. */
    private void prune(long commitLsn, int keep) throws IOException {
        if (pins.isPinned()) {
            return;
        }
        int kept = 0;
        boolean committed = false;
        for (Path path : files.checkpoints()) {
            long lsn = LogFiles.checkpointLsn(path);
            if (kept < keep || !committed) {
                kept++;
                committed |= lsn <= commitLsn;
                oldestCheckpointLsn = lsn;
            } else {
                Files.deleteIfExists(path);
            }
        }
    }

    private void delete(DeadSegments search) throws IOException {
        List<Segment> removed = search.find(oldestCheckpointLsn);
        boolean newest = search.isNewest(removed);
        removed.addAll(search.findCompacted());
        if (removed.isEmpty() || pins.isPinned()) {
            return;
        }
        // The entries that made these segments dead must be durable before the segments are deleted.
        flusher.flush();
        merger.removeFromManifest(removed, newest);
        for (Segment segment : removed) {
            segment.delete();
            events.onSegmentDeleted(shard, segment.firstLsn(), segment.endPosition());
        }
        DurableFiles.force(files.directory());
        dead.add(removed);
    }

    /** Seals all segments and writes a checkpoint on the calling thread, for a clean shutdown. */
    void finish(BiConsumer<Segment, SegmentInfo> onSealed) throws IOException {
        synchronized (housekeeping) {
            if (log.nextLsn() == 0) {
                return;
            }
            flusher.flush();
            try {
                sealAll(onSealed);
            } catch (CorruptIndexException e) {
                for (Segment segment : log.segments().all()) {
                    if (segment.indexHealth() == Segment.IndexHealth.CORRUPT) {
                        repairIndex(segment, log.segments(), log.tail().logTag());
                    }
                }
                sealAll(onSealed);
            }
            merger.finish(!pins.isPinned());
            files.removeQueues();
            checkpoint(log.checkpoint(), log.index(), log.committedLsn(), CHECKPOINTS_KEPT);
        }
    }

    private void sealAll(BiConsumer<Segment, SegmentInfo> onSealed) throws IOException {
        for (Segment segment : log.segments().all()) {
            if (segment.inMemory() != null) {
                onSealed.accept(segment, writeIndex(segment, log.segments().list(), System.currentTimeMillis()));
            }
        }
    }
}
