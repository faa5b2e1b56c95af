package io.braid.log.keys;

import io.braid.log.compact.CompactionBudget;
import io.braid.log.copy.LogSnapshot;
import io.braid.log.disk.LogFlusher;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.disk.SegmentStore;
import io.braid.log.erase.ErasedData;
import io.braid.log.files.LogContext;
import io.braid.log.files.LogFiles;
import io.braid.log.remote.NotCachedException;
import io.braid.log.segment.FilePins;
import io.braid.log.state.CorruptStateException;
import io.braid.log.state.WouldBlockException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.apache.kafka.common.Uuid;

/**
 * The key index of one log. It follows the committed entries, so appends and truncations do not involve it. It has no
 * memory and no files until a lookup or {@link #follow} first uses it.
 *
 * <p>Thread-safe. One thread should call {@link #follow} and another {@link #maintain}, several times per second, so that
 * a long merge does not delay new records.
 */
public final class KeyIndex {
    /** The slices of the log that a lookup reads before it fails, and that one call of {@link #follow} reads. */
    private static final int LOOKUP_SLICES = 64;

    private static final int FOLLOW_SLICES = 32;
    private static final long INLINE_BUILD_WAIT_MS = 200;

    /** An erasure lets other logs proceed after waiting this long for a merge, or after reading this much. */
    private static final long PURGE_WAIT_MS = 1000;

    private static final long PURGE_BYTES = 256 << 20;

    /**
     * The state of an index.
     *
     * @param entries the number of entries on disk
     * @param buildPercent the progress of the topic that is being built, or 100
     */
    public record Status(long entries, long sizeBytes, int runs, int buildPercent) {}

    /** An open index and its background work. */
    private static final class Parts {
        final OpenIndex index;
        final IndexBuilds builds;
        final IndexMerges merges;
        final IndexPurges purges;
        final ReentrantLock maintenance = new ReentrantLock(true);

        /** A snapshot with contents that were not committed when it was taken, or null. */
        KeySnapshot uncommitted;

        volatile boolean needsContents;

        Parts(OpenIndex index, LogContext context) {
            this.index = index;
            this.builds = new IndexBuilds(index, context);
            this.merges = new IndexMerges(index);
            this.purges = new IndexPurges(index);
        }

        boolean tryLock(long waitMs) {
            try {
                return maintenance.tryLock(waitMs, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
    }

    private final LogContext context;
    private final KeyFiles files;

    /** Held while the index is created, discarded or closed. */
    private final ReentrantLock lifecycle = new ReentrantLock();

    private volatile Parts open;
    private volatile int generation;
    private boolean closed;

    /** @param flushedLsn returns the LSN below which the log survives a power failure */
    public KeyIndex(LogContext context, FilePins pins, LogFlusher flusher, LongSupplier flushedLsn) {
        this.context = context;
        this.files = new KeyFiles(context, pins, flusher, flushedLsn);
    }

    /** Opens the index of a log that has just been recovered, or discards one that cannot be trusted. Blocks. */
    public void recover(long nextLsn, boolean lostEntries) throws IOException {
        try {
            Optional<KeyManifest> manifest = files.recover(nextLsn);
            if (manifest.isPresent() && lostEntries) {
                throw new IOException("the log has lost entries");
            }
            if (manifest.isPresent()) {
                open = new Parts(new OpenIndex(files, manifest.get()), context);
            }
        } catch (IOException e) {
            context.events()
                    .onKeyIndexDiscarded(
                            context.shard(), e.getMessage() + (e instanceof NoSuchFileException ? " is missing" : ""));
            files.discard();
        }
    }

    /** Returns whether the index has memory or files. */
    public boolean exists() {
        return open != null || files.hasObsolete();
    }

    public Status status() {
        Parts parts = open;
        List<KeyRun> runs = parts == null ? List.of() : parts.index.runs();
        List<HashRun> hashRuns = parts == null ? List.of() : parts.index.hashRuns();
        return new Status(
                KeyRun.sum(runs, run -> run.entries)
                        + hashRuns.stream().mapToLong(run -> run.entries).sum(),
                KeyRun.sum(runs, run -> run.fileBytes)
                        + hashRuns.stream()
                                .mapToLong(run -> run.file.fileBytes())
                                .sum(),
                runs.size() + hashRuns.size(),
                parts == null ? 100 : parts.builds.percent());
    }

    /** Returns the reason why a topic cannot be built or a merge has failed, if there is one. */
    public Optional<String> failure() {
        Parts parts = open;
        return parts == null ? Optional.empty() : parts.builds.failure().or(parts.merges::failure);
    }

    /** Repeats the failed builds without their pause, because the cause may have ended. Any thread. */
    public void retryBuilds() {
        Parts parts = open;
        if (parts != null) {
            parts.builds.retry();
        }
    }

    /** Returns whether the next snapshot should have contents. */
    public boolean needsContents(KeyIndexPolicy policy, boolean forMaintenance) {
        Parts parts = open;
        return parts == null
                || parts.index.corruption() != null
                || parts.builds.mayHaveWork(policy)
                || (forMaintenance && parts.needsContents);
    }

    /** Returns a number that changes when the log is truncated, and when an erasure has rewritten it. */
    public int generation() {
        return generation;
    }

    /** Invalidates all snapshots, and returns the open index or null. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // all writers hold the monitor
    private synchronized Parts nextGeneration() {
        generation++;
        return open;
    }

    /** Adds the committed index to a copy of the log, so that the new replica need not read the log. Shard thread. */
    public LogSnapshot addTo(LogSnapshot snapshot) {
        files.addTo(snapshot);
        return snapshot;
    }

    /** Discards the index if it depends on entries from an LSN on, as it may after an unclean election. Shard thread. */
    public void onTruncating(long lsn) throws IOException {
        Parts parts = nextGeneration();
        if (parts != null && lsn < parts.index.horizon()) {
            discard(parts, Optional.of("the log was truncated to LSN " + lsn));
        }
    }

    /** See {@link KeyIndexView#open}. */
    KeyLookup lookup(KeySnapshot log, Uuid topic, String header, boolean mayBlock) throws IOException {
        if (!mayBlock) {
            Parts parts = open;
            KeyLookup lookup = parts != null
                            && parts.index.corruption() == null
                            && !parts.index.isOutdatedBy(log)
                            && parts.index.tryCatchUp(log)
                    ? parts.index.tryLookup(topic, header, false)
                    : null;
            if (lookup == null) {
                throw new WouldBlockException();
            }
            return lookup;
        }
        Parts parts = openOrCreate(log);
        try {
            return lookup(parts, log, topic, header);
        } catch (NotCachedException e) {
            throw new KeyIndexBuildingException(0);
        } catch (IOException e) {
            throw parts.index.corruption() == null ? e : new KeyIndexBuildingException(0);
        }
    }

    private static KeyLookup lookup(Parts parts, KeySnapshot log, Uuid topic, String header) throws IOException {
        if (!parts.index.catchUp(log, LOOKUP_SLICES, true)) {
            throw new KeyIndexBuildingException(99);
        }
        if (parts.index.isOutdatedBy(log)) {
            parts.index.reopenProvisional();
        }
        KeyLookup lookup = parts.index.lookup(topic, header);
        if (lookup == null && !header.isEmpty()) {
            parts.index.expect(topic, log.policy().headers(topic));
        }
        if (lookup == null && tryBuild(parts, log, topic)) {
            lookup = parts.index.lookup(topic, header);
        }
        if (lookup == null) {
            throw parts.builds.rejection(topic);
        }
        return lookup;
    }

    /** Builds a small topic on the lookup's thread. Returns whether the topic may be complete now. */
    private static boolean tryBuild(Parts parts, KeySnapshot log, Uuid topic) throws IOException {
        if (log.contents().isEmpty()
                || !log.commits(log)
                || !parts.builds.isWaiting(topic)
                || log.policy().of(topic) != KeyIndexPolicy.Setting.INDEXED
                || !parts.tryLock(INLINE_BUILD_WAIT_MS)) {
            return false;
        }
        try {
            log.requireCurrent();
            if (!parts.index.coverage(topic).covers(log.policy().headers(topic))) {
                parts.builds.buildIfSmall(topic, log.contents().get(), log.policy());
            }
            return true;
        } finally {
            parts.maintenance.unlock();
        }
    }

    /**
     * Creates the index if necessary, adds committed entries, and flushes when that is due. Blocks.
     *
     * @return whether committed entries remain
     * @throws SegmentDeletedException if the snapshot is outdated; retry with a new one
     */
    public boolean follow(KeySnapshot log, long nowMs) throws IOException {
        OpenIndex index = openOrCreate(log).index;
        try {
            boolean caughtUp = index.catchUp(log, FOLLOW_SLICES, false);
            index.flushIfDue(nowMs);
            files.deleteObsolete();
            return !caughtUp;
        } catch (IOException e) {
            return retryIfCorrupt(index, e);
        }
    }

    /**
     * Performs one step of the builds and one merge, if they are due. Blocks.
     *
     * @return whether another call may have work immediately
     * @throws SegmentDeletedException if the snapshot is outdated; retry with a new one
     */
    public boolean maintain(KeySnapshot log, long nowMs) throws IOException {
        Parts parts = open;
        if (parts == null) {
            return false;
        }
        parts.maintenance.lock();
        try {
            return !parts.index.isStopped() && parts.index.corruption() == null && maintain(parts, log, nowMs);
        } catch (IOException e) {
            return retryIfCorrupt(parts.index, e);
        } finally {
            parts.maintenance.unlock();
        }
    }

    private static boolean maintain(Parts parts, KeySnapshot log, long nowMs) throws IOException {
        log.requireCurrent();
        boolean builds = parts.builds.prepare(log.policy(), nowMs);
        boolean merges = parts.merges.prepare(log, builds, nowMs);
        parts.needsContents = builds || merges;
        if (!parts.needsContents || log.contents().isEmpty()) {
            parts.uncommitted = null;
            return parts.needsContents;
        }
        // A truncation could restore records that uncommitted contents lack, so such contents wait for the next call.
        KeySnapshot committed = log.commits(log) ? log : parts.uncommitted;
        if (committed != null && committed.generation() == log.generation() && !log.commits(committed)) {
            return false;
        }
        parts.uncommitted = log.commits(log) ? null : log;
        if (committed == null || !log.commits(committed)) {
            return false;
        }
        boolean merged = merges && parts.merges.step(committed, nowMs);
        if (builds) {
            parts.builds.step(committed.contents().orElseThrow(), log.policy(), nowMs);
        }
        return builds || merged;
    }

    /**
     * Removes erased data from the index's files. The log must no longer have that data. Blocks.
     *
     * @return false if it must be called again
     */
    public boolean purge(ErasedData erased, CompactionBudget budget) throws IOException {
        Parts parts = open;
        for (long bytes = 0; parts != null && parts.index.corruption() == null; ) {
            if (bytes >= PURGE_BYTES || !parts.tryLock(PURGE_WAIT_MS)) {
                return false;
            }
            long read;
            try {
                if (parts.index.isStopped()) {
                    return false;
                }
                if (!parts.purges.hasStarted(erased)) {
                    var unused = nextGeneration();
                    parts.purges.start(erased);
                }
                long gaps = parts.index.gapsAdded();
                read = parts.purges.step(erased);
                if (parts.index.gapsAdded() != gaps) {
                    parts.builds.requestScan();
                }
                if (read == 0) {
                    return parts.purges.finish(erased);
                }
            } catch (IOException e) {
                return retryIfCorrupt(parts.index, e);
            } finally {
                parts.maintenance.unlock();
            }
            bytes += read;
            budget.spend(read);
        }
        return purgeWithoutIndex(parts);
    }

    /** Discards a corrupt index, and deletes the files of earlier ones. */
    private boolean purgeWithoutIndex(Parts corrupt) throws IOException {
        lifecycle.lock();
        try {
            if (corrupt != null) {
                discard(corrupt, Optional.of(corrupt.index.corruption()));
            }
            return !closed && nextGeneration() == null && files.deleteUnnamed();
        } finally {
            lifecycle.unlock();
        }
    }

    /** Corruption is not a failure, because the next call of {@link #follow} starts a new index. */
    private static boolean retryIfCorrupt(OpenIndex index, IOException failure) throws IOException {
        if (index.corruption() == null) {
            throw failure;
        }
        return false;
    }

    private Parts openOrCreate(KeySnapshot log) throws IOException {
        Parts parts = open;
        if (parts != null && parts.index.corruption() == null) {
            return parts;
        }
        lifecycle.lock();
        try {
            if (parts != null) {
                discard(parts, Optional.of(parts.index.corruption()));
            }
            if (open == null) {
                create(log);
            }
            return open;
        } finally {
            lifecycle.unlock();
        }
    }

    private void create(KeySnapshot log) throws IOException {
        if (closed || log.contents().isEmpty()) {
            throw OpenIndex.closedException();
        }
        OpenIndex index =
                OpenIndex.create(files, log.contents().get(), log.policy().hashBits());
        synchronized (this) {
            if (generation == log.generation()) {
                open = new Parts(index, context);
                return;
            }
        }
        index.close();
        files.discard();
        throw new SegmentDeletedException("the log was truncated, or an erasure has rewritten it");
    }

    /** Deletes the index, because the log has no indexed topic. Blocks. */
    public void remove() throws IOException {
        discard(open, Optional.empty());
        files.deleteObsolete();
    }

    private void discard(Parts parts, Optional<String> problem) throws IOException {
        lifecycle.lock();
        try {
            if (parts != null && parts == open) {
                stop(parts);
                parts.index.close();
                files.discard();
                open = null;
                problem.ifPresent(reason -> context.events().onKeyIndexDiscarded(context.shard(), reason));
            }
        } finally {
            lifecycle.unlock();
        }
    }

    /** Ends the running build or merge, and prevents further ones. */
    @SuppressWarnings("LockNotBeforeTry") // the lock only waits for its holder
    private static void stop(Parts parts) {
        parts.index.stop();
        parts.maintenance.lock();
        parts.maintenance.unlock();
    }

    /**
     * Closes the index before its log. Blocks.
     *
     * @param flush whether to commit the entries that are in memory
     */
    public void close(boolean flush) {
        lifecycle.lock();
        Parts parts = open;
        try {
            closed = true;
            open = null;
            if (parts != null) {
                stop(parts);
                if (parts.index.corruption() != null) {
                    parts.index.close();
                    files.discard();
                } else if (flush) {
                    parts.index.flush();
                }
            }
        } catch (IOException e) {
            // The last manifest remains valid, and the next start continues from it.
        } finally {
            if (parts != null) {
                parts.index.close();
            }
            lifecycle.unlock();
        }
    }

    /** Verifies the open index's runs, and has it rebuilt if one is corrupt. Any thread; blocks. */
    public void verify(SegmentStore disk) throws IOException {
        Parts parts = open;
        try {
            if (parts != null) {
                files.verify(disk, parts.index::onCorrupt);
            }
        } catch (CorruptStateException | NoSuchFileException e) {
            // The index has been notified, or a merge has replaced the run.
        }
    }

    /** Verifies the checksums of an index on disk, and returns the problem, if any. */
    public static Optional<String> verify(LogFiles log) {
        try {
            if (Files.exists(log.keyManifest())) {
                KeyManifest.read(log.keyManifest()).verify(log.keyRuns((file, reason) -> {}), SegmentStore.LOCAL);
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(e.getMessage() + (e instanceof NoSuchFileException ? " is missing" : ""));
        }
    }
}
