package io.braid.log;

import io.braid.log.archive.LogArchive;
import io.braid.log.catalog.OpenArchive;
import io.braid.log.compact.CompactionResult;
import io.braid.log.compact.CompactionScan;
import io.braid.log.copy.LogSnapshot;
import io.braid.log.damage.LogDamage;
import io.braid.log.disk.LogFlusher;
import io.braid.log.disk.LogFullException;
import io.braid.log.disk.LogWitness;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.entry.AppliedEntries;
import io.braid.log.entry.EntryBatch;
import io.braid.log.entry.LogPosition;
import io.braid.log.entry.LostEntries;
import io.braid.log.erase.LogErasure;
import io.braid.log.files.CommitMark;
import io.braid.log.files.ExpectedFiles;
import io.braid.log.files.LogContext;
import io.braid.log.keys.KeyIndex;
import io.braid.log.keys.KeyIndexPolicy;
import io.braid.log.keys.KeySnapshot;
import io.braid.log.keys.LogContents;
import io.braid.log.merge.CompactionView;
import io.braid.log.merge.Compactor;
import io.braid.log.merge.LiveManifest;
import io.braid.log.merge.MergeBudget;
import io.braid.log.merge.Merger;
import io.braid.log.read.EntryView;
import io.braid.log.read.PartitionProducers;
import io.braid.log.read.PartitionView;
import io.braid.log.read.PartitionViews;
import io.braid.log.recovery.LogRecovery;
import io.braid.log.recovery.LogTag;
import io.braid.log.remote.RemoteWaits;
import io.braid.log.retention.PartitionRetention;
import io.braid.log.retention.ReclaimSignal;
import io.braid.log.retention.RetentionChecks;
import io.braid.log.retention.RetentionProgress;
import io.braid.log.retention.RetentionScan;
import io.braid.log.segment.FilePins;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentSet;
import io.braid.log.table.EpochTable;
import io.braid.log.table.LogTables;
import io.braid.log.table.PartitionKey;
import io.braid.log.table.PartitionTable;
import io.braid.log.table.ProducerTable;
import io.braid.log.table.RowPrefetch;
import io.braid.log.table.StoredPartitions;
import io.braid.log.table.TableSnapshot;
import io.braid.log.table.TransactionTable;
import io.braid.log.write.GroupFlusher;
import io.braid.log.write.Journal;
import io.braid.log.write.SegmentPreallocator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/**
 * The shared log of a shard on this node. Owned by the shard thread unless a method says "any thread".
 *
 * <p>When an append returns, it is visible to readers through the page cache and survives a process crash. It survives
 * a power failure once {@link #flushedLsn} is above it. A power failure leaves a prefix of the unflushed entries, never
 * a gap.
 */
public final class SharedLog implements AutoCloseable {
    private final LogContext context;
    private final GroupFlusher flusher;
    private final LogWitness.Slot witness;
    private final MaintenanceLanes maintenance;
    private final Checkpoints checkpoints;
    private final IdleCheckpoint idleCheckpoint;
    private final TableMemory memory;
    private final ActiveSegmentManager tail;
    private final EntryApplier applier;
    private final LogViews views;
    private final LogLifecycle lifecycle;
    private final LogAppender appender;
    private final CompactionHandover compaction;
    private final LogRetention retention;
    private final Merger merger;
    private final LiveManifest manifest;
    private final FilePins pins = new FilePins();
    private final Consumer<Boolean> onClosed;
    private final long producerSeed;
    private final ArchiveAccess archiveAccess;
    private final KeyIndex keyIndex;
    private final LogErasure erasure;
    private final CommitMark commitMark;
    private final LogScrub scrub;
    private final LogRepairs repairs;

    private LogTables tables;
    private SegmentSet segments;
    private LogArchive archive;
    private IntPredicate rowUsers = row -> true;
    private Optional<LostEntries> lost = Optional.empty();
    private long firstPollMs = Long.MAX_VALUE;
    private long confirmedLsn; // The commit LSN that the replica has reported since the log was opened.
    private boolean deleted;

    /**
     * Recovers the log.
     *
     * @param mergeBudget the rewrite budget of the log directory
     * @param witness the end of the log before it was opened, which each append updates
     * @param seed the hash seed of the tables whose keys clients control
     * @param onClosed notified whether the log was closed cleanly
     */
    SharedLog(
            LogContext context,
            MergeBudget mergeBudget,
            Journal journal,
            LogWitness.Slot witness,
            long seed,
            Consumer<Boolean> onClosed)
            throws IOException {
        this.context = context;
        this.witness = witness;
        this.producerSeed = seed;
        this.onClosed = onClosed;
        this.commitMark = new CommitMark(context.expected());
        this.deleted = context.expected().has(ExpectedFiles.Kind.LOG)
                && !context.files().exists();
        ReclaimSignal reclaim = new ReclaimSignal();
        SegmentPreallocator preallocator = new SegmentPreallocator(context.directory());
        this.flusher = new GroupFlusher(context, journal);
        this.tail = new ActiveSegmentManager(context, flusher, preallocator);
        this.applier = new EntryApplier(reclaim);
        this.views = new LogViews(tail, applier);
        this.lifecycle = new LogLifecycle(context);
        this.appender = new LogAppender(context, lifecycle, flusher, tail, applier, views, witness);
        LogState state = new LogState(tail, applier, views, appender);
        this.retention = new LogRetention(state);
        this.manifest = new LiveManifest(context);
        this.merger = new Merger(context, mergeBudget, flusher, reclaim, manifest, state);
        this.checkpoints = new Checkpoints(context, flusher, pins, state);
        this.idleCheckpoint = new IdleCheckpoint(context.config(), checkpoints, state);
        this.memory = new TableMemory(context.config().state(), checkpoints, state);
        this.maintenance = new MaintenanceLanes(
                context, flusher, preallocator, pins, reclaim, merger, manifest, checkpoints, memory, state);
        this.compaction =
                new CompactionHandover(new Compactor(context, mergeBudget, manifest, flusher), reclaim, state);
        this.archiveAccess =
                new ArchiveAccess(state, maintenance, checkpoints, merger, compaction, reclaim, flusher, pins);
        this.repairs = new LogRepairs(this, context, state, manifest, maintenance);
        this.keyIndex = new KeyIndex(context, pins, flusher, flusher::flushedLsn);
        maintenance.damage().onRepair(keyIndex::retryBuilds);
        this.scrub = new LogScrub(
                context, maintenance.damage(), checkpoints, keyIndex, flusher::flushedPosition, tail::logTag);
        this.erasure = new LogErasure(
                context,
                mergeBudget,
                new ErasureAccess(archiveAccess, context, mergeBudget, this::archive, keyIndex),
                () -> journal.release(context.shard()));
        try {
            recover();
            // The index still names the keys of lost batches, unless new records can reuse their offsets.
            keyIndex.recover(
                    nextLsn(),
                    lost.filter(gap -> gap.toLsn() == gap.fromLsn() || !damage().areTablesComplete())
                            .isPresent());
        } catch (IOException | RuntimeException e) {
            context.objects().close();
            memory.close();
            throw e;
        }
    }

    /** Returns the table of the partitions that have data in this log. */
    public PartitionTable partitions() {
        return tables.partitions;
    }

    public ProducerTable producers() {
        return tables.producers;
    }

    /** Returns the transaction state, indexed by partition row. */
    public TransactionTable transactions() {
        return tables.transactions;
    }

    /** Returns a snapshot of all partitions and producers for readers on any thread. */
    public TableSnapshot tableSnapshot() {
        return views.tables();
    }

    /** Returns an object that is replaced whenever the tables switch runs, which ages earlier snapshots. */
    public Object runsVersion() {
        return tables.runs();
    }

    /** Starts a request for rows that may not be cached. */
    public RowPrefetch prefetch() {
        return tables.prefetch();
    }

    /** Registers the code that keeps row numbers across {@link #pollMaintenance}; see {@link RowEviction#users}. */
    public void rowUsers(IntPredicate release) {
        rowUsers = release;
    }

    /**
     * Returns whether a run of the tables has turned out to be corrupt. Lookups may fail until the log is closed and
     * opened again, which rebuilds the tables. Any thread.
     */
    public boolean stateIsCorrupt() {
        return checkpoints.isCorrupt();
    }

    /** Returns whether a truncation failed because it needed the object store. Reopening the log completes it. */
    public boolean failedOnStore() {
        return lifecycle.failedOnStore();
    }

    /** Rejects all further changes, and makes {@link #close} write no checkpoint. The next recovery replays the entries. */
    public void distrust(RuntimeException cause) {
        lifecycle.distrust(cause);
    }

    /** Returns whether a row could not be loaded, after which the log must be closed. */
    public boolean stateHasFailed() {
        return tables.hasFailed();
    }

    /**
     * Returns whether appends should wait to keep the node within its state budget. Maintenance ends the wait once the
     * log's entries are committed.
     */
    public boolean isFlushBehind() {
        return memory.isFlushBehind();
    }

    public EpochTable epochs() {
        return tables.epochs;
    }

    public long nextLsn() {
        return applier.nextLsn();
    }

    /**
     * Returns the lowest LSN from which all entries are readable; earlier segments may have been deleted. Equals
     * {@link #nextLsn} if the newest segment has been deleted.
     */
    public long startLsn() {
        return segments.startLsn(nextLsn());
    }

    /** Returns the leader epoch of the last entry, or -1 if the log is empty. */
    public int lastEpoch() {
        return tables.epochs.latestEpoch();
    }

    /** Returns a view of all current entries for readers on any thread. Cheap. */
    public EntryView entries() {
        return views.entries();
    }

    /**
     * Appends entries from another replica, starting at {@link #nextLsn}, as one document (several above 2 MiB) and
     * applies them like a normal append. Header CRCs, LSNs, batch CRCs and epoch order are validated before anything is
     * written.
     *
     * @param run the bytes of an {@link EntryRun} between position and limit, in a direct or heap buffer; the
     *     headers are overwritten with this log's tag and flushed position
     * @param nowMs the wall-clock time, used for segment age
     * @return the new {@link #nextLsn}
     * @throws CorruptRunException if the run is invalid; nothing was appended
     * @throws LogFullException if the directory is low on space; nothing was appended
     * @throws IOException if the directory has failed; the log is unusable
     */
    public long appendReplicated(ByteBuffer run, long nowMs) throws IOException {
        return appendReplicated(run, nowMs, AppliedEntries.NONE);
    }

    /** Like {@link #appendReplicated(ByteBuffer, long)}, and notifies the listener as each entry is applied. */
    public long appendReplicated(ByteBuffer run, long nowMs, AppliedEntries listener) throws IOException {
        return appender.appendReplicated(run, nowMs, listener);
    }

    /**
     * Pins the log's files so that a follower can copy them. Allocates a few small objects per segment; the caller must
     * close the snapshot. The follower may later truncate copied entries above the commit LSN, just like entries that
     * it appended itself.
     */
    public LogSnapshot snapshot() {
        return snapshot(archive.forCopy());
    }

    private LogSnapshot snapshot(OpenArchive objects) {
        return new LogSnapshot(
                context,
                tail.logTag(),
                damage(),
                checkpoints::verifyForCopy,
                pins,
                segments,
                manifest.current(),
                objects,
                nextLsn(),
                applier.commitLsn());
    }

    /**
     * Like {@link #snapshot()}, for a follower whose predecessor will be deleted. It omits a local copy only if the stored
     * one is verified. Returns empty during that verification, and the caller tries again later.
     */
    public Optional<LogSnapshot> snapshotForMove() {
        return archive.forMove().map(objects -> snapshot(objects).includeLastCopies());
    }

    /** Returns the log's key index, which has no files until it is first used. Any thread. */
    public KeyIndex keyIndex() {
        return keyIndex;
    }

    /**
     * Returns the state that lookups and the maintenance of the key index work from. Cheap.
     *
     * @param commitLsn the LSN below which entries are never truncated
     * @param forMaintenance whether the result is for {@link KeyIndex#maintain}
     */
    public KeySnapshot keys(KeyIndexPolicy policy, long commitLsn, boolean forMaintenance) {
        return new KeySnapshot(
                keyIndex,
                policy,
                entries(),
                Math.min(commitLsn, nextLsn()),
                keyIndex.generation(),
                segments.compacted(),
                keyIndex.needsContents(policy, forMaintenance) && !tables.hasFailed()
                        ? Optional.of(new LogContents(tableSnapshot(), views(), nextLsn()))
                        : Optional.empty());
    }

    /** Returns a snapshot of the segments, indexes and tables. */
    public CompactionView contents() {
        return views.compaction();
    }

    /** Returns the flushed or witnessed entries that recovery found missing, unless an operator has given them up since. */
    public Optional<LostEntries> lostEntries() {
        return lost.filter(entries -> entries.toLsn() <= entries.fromLsn() || damage().hasGap());
    }

    /** Like {@link #lostEntries}, but includes the given-up entries until the log is reopened. */
    public Optional<LostEntries> lostAtRecovery() {
        return lost;
    }

    /** Returns the known corruption. Any thread. */
    public LogDamage damage() {
        return maintenance.damage();
    }

    /** Any thread. */
    public LogScrub scrub() {
        return scrub;
    }

    public LogRepairs repairs() {
        return repairs;
    }

    /** Returns an LSN below which this log has held committed entries, also before it was opened. Any thread. */
    public long markedCommitLsn() {
        return commitMark.lsn();
    }

    /** Returns whether the log's directory was deleted, or its files end before entries that were committed and flushed. */
    public boolean lacksCommittedEntries() {
        return deleted || nextLsn() < commitMark.lsn();
    }

    /** Durably forgets the entries that the log lacks, because the shard has continued. Blocks only if there are any. */
    public void acceptLoss() throws IOException {
        commitMark.lower(nextLsn());
        witness.endLsn(Math.min(witness.endLsn(), nextLsn()));
        if (deleted) {
            context.expected().remove(ExpectedFiles.Kind.JOURNAL, ExpectedFiles.Kind.LOG);
            deleted = false;
        }
    }

    /** Returns the LSN below which entries survive a power failure. Any thread. */
    public long flushedLsn() {
        return flusher.flushedLsn();
    }

    /** Returns the size of the segments on disk, excluding preallocated space. */
    public long sizeBytes() {
        return segments.sizeBytes() + archive.localBytes();
    }

    /** Returns the number of segments, including the active and compacted segments. */
    public int segmentCount() {
        return segments.all().size() + segments.compacted().members().size();
    }

    /**
     * Writes the entries as one document and applies them to the tables and the index. Does not fsync. Blocks only if
     * the kernel throttles dirty pages or the next segment's file has not been preallocated yet.
     *
     * @param nowMs the wall-clock time, used for segment age
     * @return the LSN of the first entry
     * @throws LogFullException if the directory is low on space; nothing was written
     * @throws IOException if the directory has failed; nothing was written and the log is unusable
     */
    public long append(EntryBatch entries, long nowMs) throws IOException {
        return appender.append(entries, nowMs);
    }

    /**
     * Makes subsequent appends assign one LSN to each offset of a batch. All brokers in the cluster must support this
     * format. Replicated entries keep the leader's numbering. Once a log contains an entry in this format, it uses the
     * format for all appends.
     */
    public void countRecords() {
        appender.countRecords();
    }

    /** Returns a snapshot of a partition for readers on any thread. Allocates a few small objects. */
    public PartitionView view(int partitionRow) {
        return views.partition(partitionRow);
    }

    /** Returns the current segments and indexes, for views of partitions that are not cached. Cheap. */
    public PartitionViews views() {
        return views.partitions();
    }

    /** See {@link LogTables#openStored}. */
    public StoredPartitions openStored() throws SegmentDeletedException {
        return tables.openStored();
    }

    /** See {@link LogTables#isCurrent}. */
    public boolean isCurrent(StoredPartitions opened) {
        return tables.isCurrent(opened);
    }

    /** Returns a snapshot of a partition's idempotent producers for any thread. Neither copies nor loads them. */
    public PartitionProducers producersOf(long idMsb, long idLsb, int partition) {
        return views.producers(new PartitionKey(idMsb, idLsb, partition));
    }

    /** Returns the log's flusher, which any thread may use. */
    public LogFlusher flusher() {
        return flusher::flushForWriters;
    }

    GroupFlusher groupFlusher() {
        return flusher;
    }

    /**
     * Returns a due background task: flushing, preallocating, indexing a rolled segment, checkpointing or deleting.
     * Call this regularly (once per append is fine) and repeat until it returns empty. Tasks of different kinds may run
     * concurrently on different threads. Later calls collect their results. A call may evict or renumber rows of the tables.
     */
    public Optional<Runnable> pollMaintenance(long nowMs) {
        if (!lifecycle.isOpen() || tables.hasFailed()) {
            return Optional.empty();
        }
        maintenance.takeResults();
        compaction.installSegments();
        // Only an index file identifies the batches in a corrupt range.
        if (tail.mustRetire(nowMs)
                || (tail.active() != null && tail.active().file().isSuspect())) {
            rollActive();
        }
        if (context.directory().writable()) {
            idleCheckpoint.poll(nowMs);
        }
        expireProducers(nowMs);
        return maintenance.next(nowMs).or(compaction.changes()::poll).or(() -> commitMark.poll(safeLsn(), nowMs));
    }

    /** Omits the last epochs if they have only their first entry. A leader that stops last commits those alone. */
    private long safeLsn() {
        long lsn = Math.min(confirmedLsn, flushedLsn());
        for (int i = tables.epochs.size() - 1; i >= 0 && tables.epochs.startLsn(i) >= lsn - 1; i--) {
            lsn = Math.min(lsn, tables.epochs.startLsn(i));
        }
        return lsn;
    }

    /** Like {@link #pollMaintenance}, but only for preallocation and flushing. Takes constant time. */
    public Optional<Runnable> pollTail(long nowMs) {
        return lifecycle.isOpen() && !tables.hasFailed() ? maintenance.nextForTail(nowMs) : Optional.empty();
    }

    /** Returns whether batches of this total size can be appended without rolling the segment or allocating blocks. */
    public boolean hasRoom(int batches, long bytes, long nowMs) {
        return tail.hasRoom(batches, bytes, nowMs);
    }

    /** Rolls the active segment. The next append starts a new one. */
    void rollActive() {
        appender.rollActive();
    }

    /**
     * Sets the LSN below which sealed segments may be rewritten. These entries must be committed and on every in-sync
     * replica, so that no follower fetches them: {@link #startLsn} advances past rewritten segments. The limit is 0
     * when the log is opened and never decreases.
     */
    public void rewriteBelow(long lsn) {
        merger.advanceHorizon(lsn);
    }

    /** Returns whether a new replica must copy the files, because replaying the entries would postpone the removal of deleted records. */
    public boolean hasAgedDeadBytes() {
        return merger.hasAgedDeadBytes();
    }

    /**
     * Expires idle producers. Producers restored by replay carry
     * their record timestamps, so nothing expires until the log has been open for the expiration time.
     */
    private void expireProducers(long nowMs) {
        tables.now(nowMs);
        firstPollMs = Math.min(firstPollMs, nowMs);
        long beforeMs = nowMs - context.config().producerExpiryMs();
        if (beforeMs >= firstPollMs) {
            tables.producers.expireBefore(beforeMs);
        }
    }

    /** Returns the log's archive. A truncation may replace the object. */
    public LogArchive archive() {
        return archive;
    }

    public LogErasure erasure() {
        return erasure;
    }

    /** Returns the log's retention checks, each of which follows the changes since the last. */
    public RetentionChecks retentionChecks() {
        return retention;
    }

    /** Returns a snapshot for {@link io.braid.log.retention.ExpiryMarks#of}. */
    public PartitionRetention.View retentionView() {
        return retention.view();
    }

    /** Returns a retention scan that is independent of earlier checks. */
    public RetentionScan retentionScan() {
        return retention.scan(new RetentionProgress(), 0);
    }

    /**
     * Returns a compaction scan. Run it on a background thread and pass its result to {@link #onCompacted}. The scan
     * uses the view taken by an earlier call and is available only once that view is fully committed, because an entry
     * that may still be truncated must not be compacted or supersede other records.
     *
     * @return empty if the view is not committed yet, the last result is still being applied, or
     *     {@link #onCommitted} has not been called; try again later
     */
    public Optional<CompactionScan> compactionScan() {
        // Compaction would make lost offsets look like removed ones, and then delete their segment.
        return lifecycle.isOpen() && !damage().needsCopy() ? compaction.scan(archive) : Optional.empty();
    }

    /** Installs the result of a scan, regardless of how the log has changed since. Cheap. */
    public void onCompacted(CompactionResult result) {
        if (lifecycle.isOpen()) {
            compaction.install(result.install());
        }
    }

    /**
     * Marks the entries below this LSN as committed: they are never truncated, and segments below the LSN may be
     * deleted. Until the first call after the log is opened, entries are treated as committed as soon as they are
     * appended.
     */
    public void onCommitted(long lsn) {
        applier.onCommitted(lsn);
        confirmedLsn = lsn;
    }

    /**
     * Returns whether the files can restore the state at an LSN. They cannot if segments were deleted or rewritten, and
     * every checkpoint is later. The commit LSN rules that out, but a reopened log does not know it.
     */
    public boolean canReplayTo(long lsn) {
        long oldestLsn = checkpoints.oldestLsn();
        return startLsn() == 0 || (oldestLsn >= 0 && oldestLsn <= lsn);
    }

    /**
     * Removes all entries starting at {@code lsn}. Appends a truncation entry to a new segment and blocks for its
     * fsync.
     *
     * <p>The entries are undone one by one if they are all in the active segment, fit in the undo log, and were
     * appended after the log was opened and {@link #onCommitted} was called. Otherwise the log is replayed from a
     * checkpoint. Earlier views throw {@link SegmentDeletedException}, and callers must get the tables again.
     *
     * @throws IllegalArgumentException if {@code lsn} is below the commit LSN or above the next LSN
     * @throws LogFullException if there is no space; the log is unchanged
     */
    public void truncateTo(long lsn, long nowMs) throws IOException {
        lifecycle.checkOpen();
        long committed = applier.commitLsn();
        if (lsn < Math.min(committed, nextLsn()) || lsn > nextLsn()) {
            throw new IllegalArgumentException("cannot truncate to " + lsn + ": the commit LSN is " + committed
                    + " and the next LSN is " + nextLsn());
        }
        if (lsn == nextLsn()) {
            return;
        }
        commitMark.lower(lsn);
        witness.endLsn(lsn);
        retention.reset();
        erasure.onTruncating(lsn);
        maintenance.stop();
        compaction.stop();
        maintenance.takeResults();
        compaction.installSegments();
        EntryBatch entry = new EntryBatch();
        entry.addTruncation(Math.max(0, tables.epochs.latestEpoch()));
        try {
            keyIndex.onTruncating(lsn);
            checkpoints.removeAbove(lsn);
            boolean cut = applier.canUndo(lsn)
                    && tail.active() != null
                    && lsn >= tail.active().firstLsn();
            if (!cut) {
                tail.retire();
            }
            ActiveSegmentManager.NextSegment next = tail.prepare(entry.bytes(), true);
            if (cut) {
                cutActive(lsn, next, entry, nowMs);
            } else {
                replayTo(lsn, next, entry, nowMs);
            }
        } catch (LogFullException e) {
            maintenance.restart();
            compaction.start();
            throw e;
        } catch (IOException | RuntimeException e) {
            throw lifecycle.fail(e);
        }
    }

    /** Undoes entries of the active segment. The file is truncated later, by sealing or by crash recovery. */
    private void cutActive(long lsn, ActiveSegmentManager.NextSegment next, EntryBatch entry, long nowMs)
            throws IOException {
        Segment cut = tail.active();
        segments.onTruncated();
        applier.undo(lsn, cut);
        flusher.onTruncated(lsn);
        appender.startSegment(next, nowMs);
        appender.write(entry);
        flusher.flushNow();
        if (cut.firstLsn() == lsn) {
            maintenance.onDeleted(List.of(cut));
            cut.delete();
        }
        maintenance.restart();
        compaction.start();
    }

    private void replayTo(long lsn, ActiveSegmentManager.NextSegment next, EntryBatch entry, long nowMs)
            throws IOException {
        archive.stop();
        applier.nextLsn(lsn);
        flusher.onTruncated(lsn);
        appender.startSegment(next, nowMs);
        appender.write(entry);
        flusher.flushNow();
        tail.retire();
        segments.close();
        checkpoints.discard();
        tables.close();
        recover();
    }

    private void recover() throws IOException {
        int tag = LogTag.recover(context);
        LogRecovery.Recovered recovered = RemoteWaits.during(
                () -> false, () -> LogRecovery.recover(context, tag, producerSeed, checkpoints.runFiles()));
        tables = recovered.tables();
        tables.eviction().users(row -> rowUsers.test(row));
        segments = recovered.segments();
        boolean hasGap =
                recovered.lost().filter(gap -> gap.toLsn() > gap.fromLsn()).isPresent();
        damage().onRecovered(recovered.damage(), hasGap, suspectHolders(recovered.lost()), recovered.tablesComplete());
        repairs.onRecovered(recovered.nextLsn());
        lost = recovered
                .lost()
                .or(() -> missingEntries(recovered.nextLsn()))
                .or(() -> unreachedEntries(recovered.nextLsn()));
        applier.start(tables, recovered.nextLsn());
        views.invalidate();
        tail.start(segments, tables, recovered.nextOrdinal(), tag);
        flusher.reset(nextLsn(), LogPosition.of(recovered.nextOrdinal(), 0));
        scrub.start(segments);
        checkpoints.start(recovered.replayedBytes());
        maintenance.start(recovered.manifest(), recovered.deleted());
        archive = new LogArchive(context, archiveAccess, recovered.archive());
        compaction.start();
    }

    /** Has the segments of lost entries checked. Returns them, or none if they do not cover all those entries. */
    private List<Segment> suspectHolders(Optional<LostEntries> lostEntries) {
        List<Segment> holders = lostEntries.stream()
                .flatMap(gap -> segments.all().stream()
                        .filter(one -> one.firstLsn() <= gap.toLsn() && one.endLsn() >= gap.fromLsn()))
                .toList();
        for (Segment segment : holders) {
            segment.hasHoles(true);
            segment.file().suspect();
        }
        long lsn = lostEntries.map(LostEntries::fromLsn).orElse(0L);
        long toLsn = lostEntries.map(LostEntries::toLsn).orElse(0L);
        List<Segment> covering = new ArrayList<>();
        for (Segment segment : holders) {
            if (lsn < toLsn && segment.firstLsn() <= lsn && lsn < segment.endLsn()) {
                covering.add(segment);
                lsn = segment.endLsn();
            }
        }
        return lsn >= toLsn ? covering : List.of();
    }

    private Optional<LostEntries> missingEntries(long nextLsn) {
        deleted &= nextLsn == 0;
        if (deleted) {
            return Optional.of(new LostEntries(0, 0, "the shard's directory was deleted"));
        }
        if (nextLsn >= commitMark.lsn()) {
            return Optional.empty();
        }
        String reason = "the log ends before its committed entries, so files were deleted or replaced by older ones";
        return Optional.of(new LostEntries(nextLsn, nextLsn, reason));
    }

    /** Reports the entries that a process appended, but that recovery did not find because the volume lost its cache. */
    private Optional<LostEntries> unreachedEntries(long nextLsn) {
        if (nextLsn >= witness.endLsn()) {
            return Optional.empty();
        }
        String reason = "the volume lost unflushed entries without a reboot; the log ended at LSN " + witness.endLsn();
        long minBytes = witness.endLsn() - nextLsn; // the size is unknown, but each LSN needs at least one byte
        context.onUnsyncedTailLost(nextLsn, minBytes, reason);
        return Optional.of(new LostEntries(nextLsn, nextLsn, reason));
    }

    /** Shuts down cleanly: flushes, then writes the active segment's index and a checkpoint. Blocks. Idempotent. */
    @Override
    public void close() throws IOException {
        if (!lifecycle.close()) {
            return;
        }
        scrub.close();
        keyIndex.close(!lifecycle.hasFailed());
        maintenance.stop();
        compaction.stop();
        maintenance.takeResults();
        compaction.installSegments();
        try {
            appender.rollActive();
            if (!lifecycle.hasFailed() && !tables.hasFailed()) {
                compaction.changes().finish();
                repairs.finishMaintenance();
                commitMark.raise(safeLsn());
                repairs.install();
            }
        } finally {
            archive.stop();
            context.objects().close();
            flusher.close();
            segments.close();
            checkpoints.discard();
            tables.close();
            memory.close();
            boolean clean = !lifecycle.hasFailed() && !tables.hasFailed() && flushedLsn() >= nextLsn();
            if (clean && nextLsn() >= witness.endLsn()) {
                witness.endLsn(0);
            }
            onClosed.accept(clean);
        }
    }

    SegmentSet segments() {
        return segments;
    }

    long flushedPosition() {
        return flusher.flushedPosition();
    }

    ActiveSegmentManager tail() {
        return tail;
    }

    /** Visible for tests that observe file system changes. */
    LiveManifest manifest() {
        return manifest;
    }
}
