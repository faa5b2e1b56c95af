package io.braid.log;

import io.braid.log.archive.LogArchive;
import io.braid.log.compact.CompactionResult;
import io.braid.log.compact.CompactionScan;
import io.braid.log.merge.CompactionView;
import io.braid.log.merge.Compactor;
import io.braid.log.merge.RunTarget;
import io.braid.log.retention.ReclaimSignal;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentSet;
import io.braid.log.table.LogTables;
import java.util.List;
import java.util.Optional;

/**
 * The shard thread's side of compaction: hands out views for scans and installs the scan results in the log.
 * {@link Compactor} runs the scans on a background thread. Owned by the shard thread.
 *
 * <p>A view is handed out only when all of its entries are committed, because an entry that may still be truncated must
 * not be compacted or supersede other records. A result can be installed in any later state of the log. If it is never
 * installed, its complete files take effect when the log is reopened.
 */
final class CompactionHandover {
    private final Compactor scans;
    private final ReclaimSignal reclaim;
    private final LogState log;
    private final CompactionChanges changes;
    /**
     * The view to scan once its entries are committed, or null if no scan has been requested since the last view was
     * handed out.
     */
    private CompactionView waiting;

    private boolean localStopped;

    CompactionHandover(Compactor scans, ReclaimSignal reclaim, LogState log) {
        this.scans = scans;
        this.reclaim = reclaim;
        this.log = log;
        this.changes = new CompactionChanges(log, scans::onApplied);
    }

    /** Starts after recovery, or restarts after {@link #stop}. */
    void start() {
        scans.start();
    }

    /** Cancels the running scan and waits for it to end. Invalidates pending scans and views. */
    void stop() {
        scans.stop();
        waiting = null;
    }

    /** See {@link SharedLog#compactionScan}. */
    Optional<CompactionScan> scan(LogArchive archive) {
        installSegments();
        if (localStopped && !log.hasArchive()) {
            localStopped = false;
            scans.resumeLocalPasses();
        }
        Optional<RunTarget> target =
                log.hasArchive() ? archive.compactionTarget() : Optional.of(scans.localTarget(log.logTag()));
        if (target.isEmpty() && log.segments().compacted().own().isEmpty()) {
            waiting = null;
            return Optional.empty();
        }
        long committedLsn = log.committedLsn();
        // A pass computes its changes from the sizes in its view, so the earlier changes must have been applied.
        if (committedLsn == Long.MAX_VALUE || !scans.isFree() || !changes.isEmpty()) {
            return Optional.empty();
        }
        if (waiting == null) {
            waiting = log.views().compaction();
        }
        if (waiting.asOfLsn() > committedLsn) {
            return Optional.empty();
        }
        CompactionScan scan = target.isPresent() ? scans.scan(waiting, target.get()) : scans.renewal(waiting);
        waiting = null;
        return Optional.of(scan);
    }

    /** See {@link SharedLog#onCompacted}. */
    void install(CompactionResult.Install install) {
        if (install.log() != scans) {
            return;
        }
        installSegments();
        if (log.active().isPresent()
                && log.active().get().ordinal() == install.sealOrdinal()
                && !log.tail().rollSoon()) {
            log.rollActive();
        }
    }

    /** Installs the segments written since the last call. A scan may be running. */
    void installSegments() {
        List<Compactor.CompletedSegment> created = scans.drainCompleted();
        if (!created.isEmpty()) {
            SegmentSet segments = log.segments();
            segments.compacted(segments.compacted()
                    .with(created.stream()
                            .map(Compactor.CompletedSegment::segment)
                            .toList()));
            for (Compactor.CompletedSegment one : created) {
                changes.add(one.changes());
                one.absorbed().forEach(Segment::onAbsorbed);
            }
            log.views().invalidate();
            reclaim.raise();
        }
    }

    /** Returns whether no scan is running, and installs the segments of earlier scans. */
    boolean isSettled() {
        boolean idle = scans.isIdle();
        installSegments();
        return idle;
    }

    /** See {@link Compactor#stopLocalPasses}. */
    boolean stopLocalPasses() {
        if (!localStopped && scans.stopLocalPasses()) {
            localStopped = true;
            installSegments();
        }
        return localStopped;
    }

    /** Applies the effects of compacted segments that the archive has added. */
    void onArchivedRuns(List<Compactor.Change> effects) {
        LogTables tables = log.tables();
        // A follower may skip a pass, so the markers of its aborted transactions may be gone already.
        for (Compactor.Change change : tables.transactions.mayHaveAborts() ? effects : List.<Compactor.Change>of()) {
            int row = tables.partitions.cached(change.idMsb(), change.idLsb(), change.partition());
            if (row >= 0) {
                tables.transactions.onCompacted(row, change.compactedEnd());
            }
        }
        scans.onPending(effects.size());
        changes.add(effects);
        waiting = null;
        reclaim.raise();
    }

    /** Returns the changes to partitions that installed segments have caused. */
    CompactionChanges changes() {
        return changes;
    }
}
