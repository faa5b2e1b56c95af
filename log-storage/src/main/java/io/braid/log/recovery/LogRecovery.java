package io.braid.log.recovery;

import io.braid.log.catalog.OpenArchive;
import io.braid.log.disk.FileStep;
import io.braid.log.disk.IoTask;
import io.braid.log.disk.RangeReader;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.entry.EntryScanner;
import io.braid.log.entry.LogPosition;
import io.braid.log.entry.LostEntries;
import io.braid.log.files.CommitMark;
import io.braid.log.files.LogContext;
import io.braid.log.files.LogFiles;
import io.braid.log.index.CorruptIndexException;
import io.braid.log.index.SegmentInfo;
import io.braid.log.segment.SealedFiles;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentFile;
import io.braid.log.segment.SegmentSet;
import io.braid.log.sorted.IndexFile;
import io.braid.log.sorted.ManifestFile;
import io.braid.log.sorted.SegmentManifest;
import io.braid.log.state.CorruptStateException;
import io.braid.log.state.RunStore;
import io.braid.log.state.StateBudget;
import io.braid.log.table.Checkpoint;
import io.braid.log.table.CompactedEnds;
import io.braid.log.table.LogTables;
import io.braid.log.table.PartitionTable;
import io.braid.log.table.StateRebuild;
import io.braid.log.write.FlushMark;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Recovers a shard's log from its files. Completes or rolls back interrupted operations ({@link UnfinishedMerges},
 * {@link UnfinishedTruncations}), loads the newest valid checkpoint, opens the sealed segments
 * ({@link SealedSegments}), and replays the entries after the checkpoint ({@link EntryReplay}). Chronicle never reopens
 * its files: each becomes a sealed segment file that ends after its last valid entry. Used once, by one thread.
 */
public final class LogRecovery {
    /** Each corrupt run invalidates at least one checkpoint, and a log has few. */
    private static final int MAX_ATTEMPTS = 8;

    private static final String LOST_CHECKPOINTS =
            "all checkpoints were corrupt or missing, and the log no longer has the entries that rebuild them";

    private final LogContext context;
    private final LogFiles files;
    private final int logTag;
    private final long producerSeed;
    private final RunStore runs;
    private final TableSpill spill;
    private final long forcedMark;
    private final LossReport report;
    private final SegmentSet segments = new SegmentSet();
    private final SealedSegments sealed;

    /** The unsorted segments that had no index, unless the new one is known to lack entries. */
    private final Set<Integer> reindexed = new HashSet<>();

    private final ArchiveRecovery archived;

    private LogTables tables;
    private Checkpoint.Position from;
    private SegmentManifest manifest;
    private DeletedRanges deleted;
    private EntryReplay replay;
    private boolean rejectedCheckpoint;
    /**
     * The newest segment with an index file. Index files link only to index files, so all older segments need one too.
     */
    private int lastIndexed = -1;

    /**
     * A recovered log.
     *
     * @param nextOrdinal the ordinal of the segment that the next append starts
     * @param replayedBytes the size of the entries after the loaded checkpoint
     * @param manifest the manifest of sorted segments
     * @param lost the flushed entries that are missing
     * @param damage describes the entries or state that only another replica can restore
     * @param tablesComplete whether the tables certainly include the effects of the lost entries
     */
    public record Recovered(
            LogTables tables,
            SegmentSet segments,
            long nextLsn,
            int nextOrdinal,
            long replayedBytes,
            SegmentManifest manifest,
            Optional<LostEntries> lost,
            Optional<String> damage,
            boolean tablesComplete,
            DeletedRanges deleted,
            OpenArchive archive) {}

    private LogRecovery(LogContext context, int logTag, long producerSeed, RunStore runs) throws IOException {
        this.context = context;
        this.files = context.files();
        this.logTag = logTag;
        this.producerSeed = producerSeed;
        this.runs = runs;
        this.spill = new TableSpill(runs, context.config().state());
        this.forcedMark = FlushMark.read(files.flushMark());
        this.report = new LossReport(context);
        this.archived = new ArchiveRecovery(context, report);
        this.sealed = new SealedSegments(files, segments, logTag, report, context.clock());
    }

    /**
     * Recovers a log. Because there may be many index files, only their headers are verified. If another page turns out
     * to be corrupt, all index files are verified and recovery restarts. It also restarts after a corrupt run, which the
     * store must delete.
     */
    public static Recovered recover(LogContext context, int logTag, long producerSeed, RunStore runs)
            throws IOException {
        boolean indexesVerified = false;
        for (int attempt = 1; ; attempt++) {
            try {
                Optional<Recovered> recovered = new LogRecovery(context, logTag, producerSeed, runs).run();
                if (recovered.isPresent()) {
                    return recovered.get();
                }
            } catch (IOException | UncheckedIOException e) {
                IOException cause = e instanceof IOException checked ? checked : (IOException) e.getCause();
                if (cause instanceof CorruptIndexException && !indexesVerified) {
                    indexesVerified = true;
                    new ArchiveRecovery(context, new LossReport(context)).repairIndexes();
                    IndexRepair.removeCorrupt(context.files(), new LossReport(context));
                } else if (!(cause instanceof CorruptStateException) || attempt >= MAX_ATTEMPTS) {
                    throw cause;
                }
            }
        }
    }

    /** Returns empty if archived objects have replaced lost segments, so that recovery must start again. */
    private Optional<Recovered> run() throws IOException {
        files.removeLeftovers();
        manifest = new UnfinishedMerges(files, logTag, report).finish();
        new UnfinishedTruncations(files, logTag).finish(this::indexedEndLsn);
        try {
            manifest = archived.open(manifest);
            Recovered recovered = recover();
            if (recovered.lost().isEmpty()
                    || !archived.replaceLost(recovered.lost().get(), segments.all())) {
                return Optional.of(recovered);
            }
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
        close();
        return Optional.empty();
    }

    private void close() throws IOException {
        archived.archive().closeExcept(OpenArchive.NONE);
        segments.close();
        if (tables != null) {
            tables.close();
        }
    }

    private long indexedEndLsn(LogFiles.Sealed appended) throws IOException {
        return IndexRepair.read(files, appended.path(), appended.firstLsn(), report)
                .map(SegmentInfo::endLsn)
                .orElse(Long.MAX_VALUE);
    }

    private Recovered recover() throws IOException {
        long started = context.clock().nowNs();
        loadCheckpoint();
        List<LogFiles.Unsealed> unsealed = files.unsealedSegments();
        List<Path> paths = unsealed.stream().map(LogFiles.Unsealed::path).toList();
        FlushEvidence evidence =
                new FlushEvidence(files, forcedMark, new CommitMark(context.expected()).lsn(), paths, logTag);
        replay = new EntryReplay(context, logTag, tables, from, evidence, report);
        sealed.compacted(manifest);
        segments.archive(archived.archive().belowFrontier(), archived.archive().compacted());
        tables.compactedEnds(new CurrentCompactedEnds(segments));
        boolean replaysAll = from.lsn() == 0;
        tables.onFiller(segments::markGivenUp);
        deleted = new DeletedRanges(context);
        if (replaysAll && hasRemovedEntries()) {
            tables.startRebuild(
                    new CurrentCompactedEnds(segments),
                    () -> manifest.lost().isEmpty() && manifest.givenUp().isEmpty() && !report.hasLostRecords(),
                    context.clock().wallMs());
        }
        if (replaysAll) {
            SortedReplay.replayCompacted(segments.compacted(), tables, false, logTag, spill);
        }
        segments.lost(manifest.lost(), false);
        archived.replay(tables, from, spill);
        if (archived.archive().state().frontierLsn() > from.lsn()) {
            replay.resumeAt(archived.archive().state().frontierLsn());
        }
        loadSealed();
        addLost(sealed.incomplete());
        loadUnsealed(unsealed);
        List<Segment> dead = sealed.classifyMissing(
                tables, Math.max(from.lsn(), archived.archive().state().frontierLsn()));
        long nextLsn = replay.nextLsn();
        if (nextLsn < from.lsn()) {
            if (nextLsn != EntryReplay.ANY_LSN && manifest.goneLsn() < from.lsn()) {
                report.lost(nextLsn, from.lsn(), files.directory(), 0, "entries before the checkpoint are missing");
            }
            nextLsn = from.lsn();
        }
        if (replaysAll) {
            SortedReplay.replayCompacted(segments.compacted(), tables, true, logTag, this::spillIfIndexed);
            tables.epochs.markInexact(segments.startLsn(nextLsn), nextLsn);
        }
        forgetCompactedAborts();
        archived.finish(tables);
        checkFlushedEnd(nextLsn);
        int nextOrdinal = nextOrdinal(nextLsn);
        dead.forEach(segment -> deleted.add(segment.firstLsn(), segment.endLsn()));
        findCutSegments(nextLsn);
        addLost(findLostSegments(nextLsn, nextOrdinal));
        reviewUnindexedLosses();
        boolean tablesComplete = GapMarker.reconcile(
                files.directory(),
                archived.archive().state().frontierLsn(),
                tables.rebuild().isEmpty() ? from.lsn() : -1,
                nextLsn,
                report);
        if (deleted.isStored()) {
            deleted.save();
        }
        Optional<String> damage = damage(nextLsn);
        tables.endRebuild();
        long elapsedNs = context.clock().nowNs() - started;
        context.events().onRecovered(context.shard(), nextLsn, replay.entries(), replay.bytes(), elapsedNs);
        return new Recovered(
                tables,
                segments,
                nextLsn,
                nextOrdinal,
                replay.bytes(),
                manifest,
                report.lost(),
                damage,
                tablesComplete,
                deleted,
                archived.archive());
    }

    /** Distinguishes a log that has lost its checkpoints from a new one. A log without the stored ranges predates stream state. */
    private boolean hasRemovedEntries() {
        return deleted.isStored()
                && (!deleted.isEmpty()
                        || !manifest.segments().isEmpty()
                        || archived.archive().state().frontierLsn() > 0);
    }

    private Optional<String> damage(long nextLsn) {
        boolean lostCheckpoints = tables.rebuild().isPresent() || (rejectedCheckpoint && from.lsn() == 0);
        if ((lostCheckpoints && segments.startLsn(nextLsn) > 0)
                || tables.rebuild().filter(StateRebuild::isIncomplete).isPresent()) {
            return Optional.of(LOST_CHECKPOINTS);
        }
        return report.lost()
                .filter(gap -> gap.toLsn() > gap.fromLsn())
                .map(gap -> "the entries from LSN " + gap.fromLsn() + " to " + gap.toLsn() + " are incomplete");
    }

    private void addLost(Collection<SegmentManifest.Lost> lost) throws IOException {
        if (!manifest.lost().containsAll(lost)) {
            save(manifest.withLost(lost));
        }
    }

    /** Notes that a segment's index lacks corrupt entries. The note outlives the segment, which may now look dead. */
    private void onUnindexedLoss(int ordinal) throws IOException {
        reindexed.remove(ordinal);
        if (!segments.list().hasLost(ordinal)) {
            addLost(List.of(new SegmentManifest.Lost(ordinal, ordinal)));
        }
    }

    /** Finds the new indexes that may end early, because unexplained LSNs follow them. */
    private void findCutSegments(long nextLsn) throws IOException {
        List<Segment> all = segments.all();
        for (int i = 0; i < all.size(); i++) {
            Segment segment = all.get(i);
            long toLsn = i + 1 < all.size() ? all.get(i + 1).firstLsn() : nextLsn;
            boolean unexplained = segments.list().hasLost(segment.ordinal())
                    ? segment.endLsn() < toLsn
                    : deleted.isStored() && !deleted.contains(segment.endLsn(), toLsn);
            if (unexplained && reindexed.contains(segment.ordinal())) {
                onUnindexedLoss(segment.ordinal());
            }
        }
    }

    /** Ends the losses of the unsorted segments that a repair has completed, and has the other ones checked. */
    private void reviewUnindexedLosses() throws IOException {
        for (Segment segment : manifest.lost().isEmpty() ? List.<Segment>of() : segments.all()) {
            int ordinal = segment.ordinal();
            if (segment.isSorted() || !manifest.lost().contains(new SegmentManifest.Lost(ordinal, ordinal))) {
                continue;
            }
            if (reindexed.contains(ordinal) && report.lost().isEmpty()) {
                save(manifest.withFound(ordinal, ordinal));
            } else {
                segment.hasHoles(true);
                segment.file().suspect();
            }
        }
    }

    private void save(SegmentManifest changed) throws IOException {
        manifest = changed;
        ManifestFile.write(files, manifest, FileStep.NONE);
        segments.lost(manifest.lost(), false);
    }

    /**
     * Reports the segments below the checkpoint that left no file although the log did not delete them, and returns their ordinals.
     * Adds every range without a segment to {@code deleted}, because the {@link GapMarker} remembers a reported one.
     */
    private List<SegmentManifest.Lost> findLostSegments(long nextLsn, int nextOrdinal) {
        List<SegmentManifest.Lost> lost = new ArrayList<>();
        List<Segment> all = segments.all();
        long fromLsn = archived.archive().state().frontierLsn();
        int first = segments.list().archived().lastReplaced() + 1;
        for (int i = 0; i <= all.size(); i++) {
            Segment next = i < all.size() ? all.get(i) : null;
            long toLsn = next == null ? nextLsn : next.firstLsn();
            if (deleted.add(fromLsn, toLsn) && deleted.isStored()) {
                int last = (next == null ? nextOrdinal : next.ordinal()) - 1;
                if (fromLsn < from.lsn()) { // The replay has reported the later ones.
                    report.lost(fromLsn, toLsn, files.directory(), 0, "segments before the checkpoint are missing");
                }
                if (first <= last) {
                    lost.add(new SegmentManifest.Lost(first, last));
                }
            }
            if (next != null) {
                fromLsn = Math.max(fromLsn, next.endLsn());
                first = next.lastOrdinal() + 1;
            }
        }
        return lost;
    }

    /** Forgets compacted aborts, which the checkpoint or the replay may list although their markers are gone. */
    private void forgetCompactedAborts() throws IOException {
        PartitionTable partitions = tables.partitions;
        for (int row : tables.transactions.partitionsWithAborts()) {
            long compactedEnd = segments.compacted()
                    .endOffset(partitions.topicIdMsb(row), partitions.topicIdLsb(row), partitions.partition(row));
            tables.transactions.onCompacted(row, compactedEnd);
        }
    }

    /**
     * Reports a lost tail again after an earlier recovery has sealed the shortened segment. That process may have ended
     * before the replica left the ISR.
     */
    private void checkFlushedEnd(long nextLsn) {
        List<Segment> all = segments.all();
        if (all.isEmpty() || report.lost().isPresent()) {
            return;
        }
        Segment last = all.get(all.size() - 1);
        if (!last.isSorted()
                && last.ordinal() == LogPosition.segment(forcedMark)
                && last.endPosition() < LogPosition.position(forcedMark)) {
            report.lost(nextLsn, nextLsn, last.file().path(), last.endPosition(), "flushed entries are missing");
        }
    }

    private int nextOrdinal(long nextLsn) {
        List<Segment> all = segments.all();
        int last = all.isEmpty()
                ? segments.list().archived().lastReplaced()
                : all.get(all.size() - 1).lastOrdinal();
        if (LogPosition.segment(forcedMark) > last
                && forcedMark > LogPosition.of(from.segment(), from.position())
                && LogPosition.position(forcedMark) > 0) {
            report.lost(nextLsn, nextLsn, files.directory(), 0, "a flushed segment is missing");
        }
        return Math.max(last, Math.max(from.segment(), LogPosition.segment(forcedMark))) + 1;
    }

    private void loadCheckpoint() throws IOException {
        StateBudget budget = context.config().state();
        for (Path path : files.checkpoints()) {
            Checkpoint.Loaded loaded = Checkpoint.read(path, runs, budget, producerSeed, spill);
            if (loaded.checkpoint().isPresent()) {
                Checkpoint checkpoint = loaded.checkpoint().get();
                tables = checkpoint.tables();
                from = checkpoint.at();
                return;
            }
            loaded.corruption().ifPresent(reason -> report.corruption(0, 0, path, 0, "checkpoint: " + reason));
            rejectedCheckpoint = true;
            Files.deleteIfExists(path);
        }
        tables = new LogTables(budget, producerSeed);
        from = new Checkpoint.Position(0, 0, 0, 0);
    }

    /** The step that loads one segment, to be run in ordinal order. */
    private record LoadStep(int ordinal, IoTask action) {}

    /** Loads the segments that are or should be sealed, in log order. */
    private void loadSealed() throws IOException {
        List<LoadStep> turns = new ArrayList<>();
        List<LogFiles.Sealed> missing = sealed.missing(manifest);
        for (LogFiles.Sealed one : missing) {
            lastIndexed = Math.max(lastIndexed, one.segment());
            turns.add(new LoadStep(one.segment(), () -> loadMissing(one)));
        }
        for (LogFiles.Sealed one : files.sealedSegments()) {
            if (!one.isRewritten()) {
                lastIndexed = IndexFile.exists(one.path()) ? Math.max(lastIndexed, one.segment()) : lastIndexed;
                turns.add(new LoadStep(one.segment(), () -> loadAppended(one)));
            }
        }
        for (SegmentManifest.Sorted one : manifest.segments()) {
            if (!one.isCompacted() && Files.exists(files.directory().resolve(one.file()))) {
                lastIndexed = Math.max(lastIndexed, one.firstOrdinal());
                turns.add(new LoadStep(one.firstOrdinal(), () -> loadSorted(one)));
            }
        }
        turns.sort(Comparator.comparingInt(LoadStep::ordinal));
        for (LoadStep turn : turns) {
            spillIfIndexed(tables);
            turn.action().run();
        }
    }

    private void spillIfIndexed(LogTables recovering) throws IOException {
        List<Segment> all = segments.all();
        if (all.isEmpty() || all.get(all.size() - 1).isSealed()) {
            spill.run(recovering);
        }
    }

    /** Reads the log's current compacted segments, and repeats a lookup in one that is deleted meanwhile. */
    private record CurrentCompactedEnds(SegmentSet segments) implements CompactedEnds {
        @Override
        public long of(long idMsb, long idLsb, int partition) throws IOException {
            for (int attempt = 1; ; attempt++) {
                try {
                    return segments.compacted().endOffset(idMsb, idLsb, partition);
                } catch (SegmentDeletedException e) {
                    if (attempt == MAX_ATTEMPTS) {
                        throw e;
                    }
                }
            }
        }
    }

    private void loadAppended(LogFiles.Sealed one) throws IOException {
        Optional<SegmentInfo> info = IndexRepair.read(files, one.path(), one.firstLsn(), report);
        SegmentFile file = SegmentFile.sealed(files, one.path());
        if (info.isEmpty()) {
            reindexed.add(one.segment());
        }
        if (info.isEmpty() && one.segment() < Math.max(from.firstUnindexedSegment(), lastIndexed)) {
            IoTask onSkipped = () -> onUnindexedLoss(one.segment());
            info = Optional.of(IndexRepair.rebuild(
                    files, one, segments, logTag, context.clock().wallMs(), onSkipped));
        }
        boolean behind = one.segment() >= from.segment();
        boolean indexed = info.isPresent();
        Segment segment = indexed
                ? Segment.sealed(info.get(), file)
                : Segment.unindexed(one.segment(), one.firstLsn(), file, context.clock());
        segments.add(segment);
        Optional<LostEntries> before = report.lost();
        if (behind || !indexed) {
            onGapBefore(segment);
            replay.resumeAt(segment.firstLsn());
            replay.replay(segment, true);
        }
        if (!indexed) {
            segment.roll(tables.partitions.snapshot());
            return;
        }
        sealed.checkLength(segment, behind ? replay.nextLsn() : -1);
        replay.resumeAt(segment.endLsn());
        if (behind && !report.lost().equals(before)) {
            SealedSegments.adoptOffsets(segment, tables);
        }
        if (one.segment() >= from.firstUnindexedSegment()) {
            SealedSegments.setNewest(segment, tables);
        }
    }

    private void loadMissing(LogFiles.Sealed one) throws IOException {
        Optional<Segment> found = sealed.withoutFile(one);
        if (found.isPresent()) {
            Segment segment = found.get();
            segments.add(segment);
            onGapBefore(segment);
            if (segment.lastOrdinal() >= from.segment()) {
                SealedSegments.adoptOffsets(segment, tables);
            }
            replay.resumeAt(segment.endLsn());
        }
    }

    /** Loads a sorted segment. It is normally below the checkpoint; without a checkpoint, its batches are replayed. */
    private void loadSorted(SegmentManifest.Sorted one) throws IOException {
        Segment segment = sealed.sorted(one);
        segments.add(segment);
        sealed.checkLength(segment, -1);
        if (segment.endLsn() > from.lsn()) {
            onGapBefore(segment);
            long entries = SortedReplay.replay(segment, tables, logTag, report::corruption);
            replay.onReplayed(entries, segment.endPosition());
        }
        if (segment.lastOrdinal() >= from.firstUnindexedSegment()) {
            SealedSegments.setNewest(segment, tables);
        }
        replay.resumeAt(segment.endLsn());
    }

    private void onGapBefore(Segment segment) {
        long nextLsn = replay.nextLsn();
        if (nextLsn < 0 || segment.firstLsn() <= nextLsn || from.lsn() >= segment.firstLsn()) {
            return;
        }
        if (from.lsn() == 0 && deleted.contains(nextLsn, segment.firstLsn())) {
            report.lostState(nextLsn, segment.firstLsn(), files.directory(), LOST_CHECKPOINTS);
        } else {
            report.lost(
                    nextLsn, segment.firstLsn(), segment.file().path(), 0, "entries before this segment are missing");
        }
    }

    /** Replays Chronicle's files in order until the log ends, and converts each into a sealed segment file. */
    private void loadUnsealed(List<LogFiles.Unsealed> unsealed) throws IOException {
        List<Segment> taken = new ArrayList<>();
        boolean ended = false;
        for (LogFiles.Unsealed next : unsealed) {
            if (ended) {
                context.onUnsyncedTailLost(
                        replay.nextLsn(), Files.size(next.path()), "the log ended in an earlier file");
                continue;
            }
            long firstLsn = taken.isEmpty() && replay.nextLsn() < from.lsn()
                    ? firstAfterDeleted(next.path())
                    : replay.nextLsn();
            if (firstLsn == EntryReplay.ANY_LSN) {
                continue;
            }
            replay.resumeAt(firstLsn);
            Segment segment = Segment.unindexed(
                    next.segment(), firstLsn, SegmentFile.active(files, next.path()), context.clock());
            ended = replay.replay(segment, false) && !continuesAfter(unsealed, next);
            if (segment.endPosition() == 0) {
                segment.close();
                continue;
            }
            segments.add(segment);
            taken.add(segment);
            segment.roll(tables.partitions.snapshot());
        }
        replay.finish();
        for (Segment segment : taken) {
            int marked = LogPosition.segment(forcedMark);
            if (segment.ordinal() >= marked) {
                long flushed = segment.ordinal() == marked ? LogPosition.position(forcedMark) : 0;
                segment.file().rewrite(flushed, segment.endPosition());
            }
            SealedFiles.cutAndMove(files, segment);
        }
        files.removeQueues();
    }

    /**
     * Returns whether a later file continues at the current LSN, although {@code last} has no end mark. A file lacks it
     * if it was truncated, if its queue was closed, or if a power failure lost only the mark.
     */
    private boolean continuesAfter(List<LogFiles.Unsealed> unsealed, LogFiles.Unsealed last) throws IOException {
        for (LogFiles.Unsealed later : unsealed.subList(unsealed.indexOf(last) + 1, unsealed.size())) {
            long firstLsn = firstLsn(later.path());
            if (firstLsn != EntryReplay.ANY_LSN) {
                return firstLsn == replay.nextLsn();
            }
        }
        return false;
    }

    /**
     * Returns the expected first LSN of the first unsealed file. Earlier segments may have been deleted, but only below
     * the checkpoint.
     */
    private long firstAfterDeleted(Path path) throws IOException {
        long found = firstLsn(path);
        long nextLsn = replay.nextLsn();
        if (nextLsn == EntryReplay.ANY_LSN) {
            return Math.min(found, from.lsn());
        }
        return found > nextLsn && found <= from.lsn() ? found : nextLsn;
    }

    private long firstLsn(Path path) throws IOException {
        try (RangeReader reader = files.open(path)) {
            EntryScanner scanner = new EntryScanner(reader, logTag);
            boolean found = scanner.nextValid();
            return found ? scanner.lsn() : EntryReplay.ANY_LSN;
        }
    }
}
