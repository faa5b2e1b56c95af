package io.braid.log.archive;

import io.braid.log.catalog.Catalog;
import io.braid.log.catalog.CatalogEntry;
import io.braid.log.catalog.OpenArchive;
import io.braid.log.disk.IoSupplier;
import io.braid.log.disk.LogFullException;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.files.LogContext;
import io.braid.log.merge.RunTarget;
import io.braid.log.remote.ObjectName;
import io.braid.log.remote.RemoteStorage;
import io.braid.log.remote.RemoteWaits;
import io.braid.log.retention.RetentionPolicy;
import io.braid.log.segment.Segment;
import io.braid.log.store.StoreException;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules the work on a log's archive, one {@link ArchiveJob} at a time and in turns. The shard thread owns this object
 * and never waits for the store. A failed job changes nothing, and is repeated after a backoff.
 *
 * <p>During an outage, the leader keeps cutting and only probes the store.
 *
 * <p>A log keeps no checkpoint below the end of its archive. An older one would rarely help, because checkpoints share
 * most of their state runs. One corrupt run therefore causes a replay of all objects.
 */
public final class LogArchive {
    private static final Logger LOG = LoggerFactory.getLogger(LogArchive.class);
    private static final long MAX_BACKOFF_MS = 30_000;

    private final ReplicaArchive replica;
    private final ArchivableLog log;
    private final RemoteStorage remote;
    private final LocalCopies copies;
    private final CatalogFollower follower;
    private final Checks checks;
    private final MoveChecks moveChecks;
    /** The least recently started job comes first. */
    private final List<ArchiveJob> jobs;

    /** Null unless this replica leads. */
    private Leadership leadership;

    /** Null unless the shard has moved away, in which case this is the only job. */
    private RemovalCheck removal;

    /** Null unless a copy of the leader's log waits to replace this one. */
    private Replacement replacement;

    private record Replacement(RemovalCheck check, long nextLsn) {}

    private boolean working;
    private volatile Runnable result;
    private long polledMs;

    public LogArchive(LogContext context, ArchivableLog log, OpenArchive recovered) {
        this.replica = new ReplicaArchive(context, log, recovered);
        this.log = log;
        this.remote = replica.remote();
        this.copies = new LocalCopies(replica);
        this.follower = new CatalogFollower(replica, copies);
        Repairs repairs = new Repairs(replica, follower, this::leadership);
        this.checks = new Checks(replica, follower, repairs, this::leadership);
        this.moveChecks = new MoveChecks(replica);
        this.jobs = new ArrayList<>(
                List.of(replica, follower, copies, checks, repairs, moveChecks, new SegmentRepairs(replica, copies)));
        log.requestCheckpoint(recovered.catalog().endLsn());
    }

    /** Returns whether the log has an archive or should get one. If not, {@link #poll} has nothing to do. */
    public boolean isEnabled() {
        return remote.allowsArchives() || log.marks().catalog().isPresent();
    }

    /**
     * Applies the last job's result, appends due entries, and returns the next job. The caller must run it on a thread
     * that may wait for the store, such as {@link #executor}'s, and should poll again afterward.
     *
     * @throws IOException if an append fails for another reason than a full disk
     */
    public Optional<Runnable> poll(long nowMs, Leader leader) throws IOException {
        if (replica.isStopped() || !isEnabled()) {
            return Optional.empty();
        }
        polledMs = nowMs;
        if (replacement != null && replacement.nextLsn() != log.nextLsn()) {
            endReplacement();
        }
        updateRole(leader);
        Runnable done = result;
        if (done != null) {
            result = null;
            working = false;
            done.run();
        }
        if (leadership != null) {
            append(leader, nowMs);
        }
        return working || (log.marks().catalog().isPresent() && !log.stopRewriting()) ? Optional.empty() : next(nowMs);
    }

    public Executor executor() {
        return remote.jobs();
    }

    private Optional<Leadership> leadership() {
        return Optional.ofNullable(leadership);
    }

    private void updateRole(Leader leader) {
        if (leadership != null && leadership.epoch() != leader.epoch()) {
            leadership.publisher().end();
            jobs.removeAll(leadership.jobs());
            leadership = null;
            checks.request();
        }
        if (leadership == null && leader.epoch() >= 0) {
            leadership = Leadership.start(replica, follower, leader);
            checks.request();
            jobs.addAll(leadership.jobs());
        }
    }

    private void append(Leader leader, long nowMs) throws IOException {
        try {
            leadership.publisher().append(leader).ifPresent(catalog -> {
                follower.onKnown(catalog);
                leadership.sweeps().onReplaced(replica.catalog());
            });
            leadership.uploads().cut(leader, nowMs);
        } catch (LogFullException e) {
            // Nothing was appended, and the next poll tries again.
        }
    }

    private Optional<Runnable> next(long nowMs) {
        if (leadership != null
                && leadership.publisher().canPublish()
                && leadership.compacted().ownRunsAreArchived()) {
            leadership.run().release(replica.catalog());
        }
        for (ArchiveJob job : removal == null ? jobs : List.of(removal)) {
            Semaphore permits = remote.permits(job.uploads());
            if (job.isReady(nowMs) && permits.tryAcquire()) {
                if (leadership == null
                        || job.allowsCompaction()
                        || leadership.run().hold()) {
                    return Optional.of(start(job, permits, nowMs));
                }
                permits.release();
            }
        }
        return Optional.empty();
    }

    private Runnable start(ArchiveJob job, Semaphore permits, long nowMs) {
        if (jobs.remove(job)) {
            jobs.add(job);
        }
        ArchiveJob.Task task = taskOf(job, nowMs);
        BooleanSupplier canceled = leadership != null && leadership.jobs().contains(job)
                ? leadership.publisher()::hasEnded
                : replica::isStopped;
        working = true;
        return () -> {
            try {
                Runnable step = RemoteWaits.during(canceled, task::run);
                result = () -> {
                    job.onSucceeded();
                    step.run();
                };
            } catch (IOException | RuntimeException | LinkageError e) { // the latter if zstd cannot be loaded
                result = () -> onFailed(job, e);
            } finally {
                permits.release();
            }
        };
    }

    /** Defers a failure to the task, which releases the permit. */
    private static ArchiveJob.Task taskOf(ArchiveJob job, long nowMs) {
        try {
            return job.start(nowMs);
        } catch (RuntimeException e) {
            return () -> {
                throw e;
            };
        }
    }

    private void onFailed(ArchiveJob job, Throwable cause) {
        boolean outdated = cause instanceof SegmentDeletedException || cause instanceof ClosedChannelException;
        String reason =
                outdated ? job.failure() : cause instanceof StoreException ? cause.getMessage() : cause.toString();
        if (reason != null && failure() == null && remote.settingsErrors().shouldLog(cause, remote.monotonicMs())) {
            LOG.atWarn()
                    .setCause(cause instanceof RuntimeException ? cause : null)
                    .log("event=archive_failed shard={} reason=\"{}\"", replica.context.shard(), reason);
        }
        job.onFailed(
                reason, polledMs, Math.min(MAX_BACKOFF_MS, remote.settings().uploadIntervalMs()));
        if (cause instanceof StoreException && leadership != null) {
            leadership.publisher().onStoreFailed();
        }
    }

    /** Supplies the topics' settings, and requests a check of local retention and of the dead bytes in the archive. */
    public void policy(RetentionPolicy policy) {
        copies.policy(policy);
        if (leadership != null) {
            leadership.rewrites().request();
        }
    }

    /** Makes a leader upload all current entries without waiting for more. */
    public void uploadNow() {
        if (leadership != null) {
            leadership.uploads().cutNow();
        }
    }

    /**
     * Requests the jobs that replace the segments which {@linkplain Segment#awaitsErasure await erasure}.
     *
     * @param ownEndLsn the end of the last such segment that is not an object, or 0
     */
    public void onMarked(long ownEndLsn) {
        copies.request();
        if (leadership != null) {
            leadership.rewrites().request();
            if (ownEndLsn > archivedLsn() && log.marks().cutsFrom(archivedLsn()).ceiling(ownEndLsn) == null) {
                uploadNow();
            }
        }
    }

    /** Returns the segments of all objects in the applied catalog. */
    public List<Segment> segments() {
        return replica.catalog().entries().stream().map(replica.open()::segment).toList();
    }

    /** Returns whether no object is being written or published, and no replaced file is left on the disk. */
    public boolean isSettled() {
        return !working
                && replica.isCurrent()
                && !replica.hasRetired()
                && (leadership == null
                        || (!leadership.publisher().hasProposal()
                                && leadership.run().result().isEmpty()));
    }

    public boolean leads() {
        return leadership != null;
    }

    /** Returns an operation that lists the stored segments which the applied catalog does not name. Any thread may run it. */
    public IoSupplier<Set<ObjectName>> objectsOutsideCatalog() {
        if (!isEnabled()) {
            return Set::of;
        }
        Catalog catalog = replica.catalog();
        return () -> {
            Set<ObjectName> stored = new HashSet<>();
            RemoteWaits.await(remote.request(
                    () -> stored.addAll(new ShardListing(remote.store(), replica.keys()).segments.keySet())));
            stored.removeAll(catalog.names());
            return stored;
        };
    }

    /** Returns the reason why a job is failing, if one is. */
    public Optional<String> problem() {
        return Optional.ofNullable(failure());
    }

    /** Returns the most likely reason why the store still has objects that the catalog does not name. */
    public String sweepObstacle() {
        if (leadership == null || !leadership.sweeps().allInSync()) {
            return "the shard needs a leader, and all its replicas in the ISR";
        } else if (damage().strandedObjects() > 0) {
            return "stranded objects stay until you discard them; see braid storage";
        }
        return problem()
                .orElse(
                        "they stay for remote.storage.delete.grace.ms, and while a restore point or a recent start pins them");
    }

    /** Starts a check of the store and any repairs. With {@code contents}, a leader also downloads and verifies all objects. */
    public void checkNow(boolean contents) {
        if (contents && leadership != null) {
            replica.catalog()
                    .entries()
                    .forEach(entry -> replica.context.objects().suspects().add(entry.name()));
        }
        checks.request();
        if (removal != null) {
            removal.request();
        }
        if (replacement != null) {
            replacement.check().request();
        }
    }

    /** Returns whether the broker archives its logs, or this log was archived when it was opened. Any thread. */
    public boolean mayHoldLastCopies() {
        return remote.allowsArchives() || replica.wasArchived();
    }

    /**
     * Returns whether a copy of the leader's log may replace this one, and otherwise starts the check that allows it. The
     * copy has only the indexes of the archived records, so the store must have intact copies of the local ones.
     */
    public boolean mayReplace() {
        if (log.marks().catalog().isEmpty()) {
            return true;
        }
        if (replacement == null || replacement.check().hasExpired()) {
            endReplacement();
            replacement = new Replacement(new RemovalCheck(replica, () -> {}), log.nextLsn());
            jobs.add(replacement.check());
        }
        return replacement.check().hasPassed();
    }

    private void endReplacement() {
        if (replacement != null) {
            jobs.remove(replacement.check());
            replacement = null;
        }
    }

    /**
     * Stops all other work, because the replica has left its shard.
     *
     * @param onVerified runs on the shard thread once the store has intact copies of the replica's archived records
     */
    public void onRemoved(Runnable onVerified) {
        if (log.marks().catalog().isEmpty()) {
            onVerified.run();
        } else {
            removal = new RemovalCheck(replica, onVerified);
        }
    }

    /** Resumes the work of a removed replica that has joined its shard again. */
    public void onAssigned() {
        if (removal != null) {
            removal = null;
            checks.request();
        }
    }

    /** Repeats failed jobs without waiting for their backoff. */
    public void retryNow() {
        jobs.forEach(ArchiveJob::endBackoff);
    }

    /** Returns whether a requested check or a repair is in progress. */
    public boolean isChecking() {
        return (removal == null && checks.isPending())
                || (leadership != null && leadership.publisher().isCreating());
    }

    public ArchiveDamage damage() {
        return checks.damage();
    }

    /** Lets a leader delete the stranded objects that {@link #damage} reports. */
    public void discardStranded() {
        checks.discardStranded();
    }

    /** Returns whether the replica has applied the last catalog that its log names. */
    public boolean isCurrent() {
        return replica.isCurrent();
    }

    /** Returns the destination for a compaction pass, or empty if this replica must not compact now. */
    public Optional<RunTarget> compactionTarget() {
        return leadership != null && leadership.run().isFree() ? Optional.of(leadership.run()) : Optional.empty();
    }

    /** Returns the LSN below which the log cannot be truncated, because readers use the catalog that it names. */
    public long appliedLsn() {
        return replica.open().state().catalogLsn() + 1;
    }

    /** Returns the LSN below which all records are in the store, or -1 if the log is not archived. */
    public long archivedLsn() {
        return isEnabled() ? replica.catalog().endLsn() : -1;
    }

    /** Returns the archive for a copy of the log, in which it replaces as many segments as possible. */
    public OpenArchive forCopy() {
        OpenArchive open = replica.open();
        return open.advancedTo(open.intactBoundaryUpTo(log.replaceableLsn(), log.segments()), log.segments());
    }

    /** Returns the archive with this replica's own frontier, or empty until {@link MoveChecks} has finished. */
    public Optional<OpenArchive> forMove() {
        return moveChecks.request() ? Optional.of(replica.open()) : Optional.empty();
    }

    /** Returns the size of the objects' local indexes and kept blocks. */
    public long localBytes() {
        return replica.catalog().entries().stream()
                .mapToLong(entry -> replica.open().object(entry).localBytes())
                .sum();
    }

    /** Returns the status. The cost grows with the number of objects. */
    public ArchiveStatus status() {
        Catalog catalog = replica.catalog();
        boolean leads = leadership != null;
        boolean complete = log.marks().isQuiet(log.nextLsn())
                && log.marks().cutsFrom(catalog.endLsn()).higher(catalog.endLsn()) == null;
        return new ArchiveStatus(
                catalog.entries().size(),
                catalog.entries().stream()
                        .mapToLong(entry -> entry.object().sizeBytes())
                        .sum(),
                catalog.entries().stream()
                        .mapToLong(entry -> entry.object().dataBytes())
                        .sum(),
                catalog.endLsn(),
                replica.open().state().frontierLsn(),
                complete ? 0 : Uploads.bytesFrom(log.segments(), catalog.endLsn()),
                leads ? leadership.uploads().pendingSinceMs() : -1,
                localBytes(),
                leads ? leadership.rewrites().deadBytes() : 0,
                catalog.entries().stream().mapToLong(this::erasedByMs).max().orElse(-1),
                leads ? leadership.sweeps().garbageObjects() : 0,
                failure());
    }

    /** Returns the time until which a leader's {@link StartPins} may keep replaced objects, or -1. */
    public long pinnedUntilMs() {
        return leadership == null || leadership.sweeps().garbageObjects() == 0
                ? -1
                : leadership.sweeps().startPins.untilMs();
    }

    /** Returns whether this replica leads and has searched all objects since the last deletion. */
    public boolean isScanned() {
        return leadership != null && leadership.rewrites().isScanned();
    }

    /** Returns the earliest time at which dead batches were found in a current object, or {@link CatalogEntry#NEVER}. */
    public long oldestDeadMs() {
        return replica.catalog().entries().stream()
                .mapToLong(CatalogEntry::deadSinceMs)
                .min()
                .orElse(CatalogEntry.NEVER);
    }

    private long erasedByMs(CatalogEntry entry) {
        if (entry.deadSinceMs() != CatalogEntry.NEVER) {
            return entry.deadSinceMs() + remote.settings().eraseAfterMs();
        }
        return entry.replaceByMs() == CatalogEntry.NEVER
                        || replica.open().state().reads(entry)
                ? -1
                : Math.max(entry.replaceByMs(), polledMs);
    }

    private String failure() {
        if (removal != null) {
            return removal.problem();
        }
        return jobs.stream()
                .map(ArchiveJob::failure)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(replacement == null ? null : replacement.check().problem());
    }

    /** Stops for good, without waiting for the store. */
    public void stop() throws IOException {
        replica.stop();
    }
}
