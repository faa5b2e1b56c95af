package io.braid.log;

import io.braid.log.compact.CompactionResult;
import io.braid.log.compact.CompactionScan;
import io.braid.log.merge.CompactionView;
import io.braid.log.merge.Compactor;
import io.braid.log.retention.ReclaimSignal;
import io.braid.log.segment.SegmentSet;
import io.braid.log.table.PartitionTable;
import java.util.List;
import java.util.Optional;

/**
 * The shard thread's side of a log's compaction: gives out views for scans, and takes what they made into the log. What a scan does
 * meanwhile, on a thread of its own, is {@link Compactor}'s. Owned by the shard thread.
 *
 * <p>A view is given out once all that it shows is committed: what may be truncated is neither compacted nor ends data. A result is
 * taken in whatever state the log is by then; of one that is not taken, whole files count when the log is opened again.
 */
final class CompactionHandover {
    private final Compactor scans;
    private final ReclaimSignal reclaim;
    private final LogState log;
    /** Waits until all it shows is committed; null when no scan was asked for since the last one was given out. */
    private CompactionView waiting;

    CompactionHandover(Compactor scans, ReclaimSignal reclaim, LogState log) {
        this.scans = scans;
        this.reclaim = reclaim;
        this.log = log;
    }

    Compactor scans() {
        return scans;
    }

    /** Begins after recovery, or again after {@link #stop}. */
    void start() {
        scans.start();
    }

    /** Ends the scan that is running, and waits for it; what was given out or waits is void. */
    void stop() {
        scans.stop();
        waiting = null;
    }

    /** As {@link SharedLog#compactionScan}. */
    Optional<CompactionScan> scan() {
        long committedLsn = log.committedLsn();
        if (committedLsn == Long.MAX_VALUE || !scans.isFree()) {
            return Optional.empty();
        }
        if (waiting == null) {
            waiting = log.views().compaction();
        }
        if (waiting.asOfLsn() > committedLsn) {
            return Optional.empty();
        }
        CompactionScan scan = scans.scan(waiting);
        waiting = null;
        return Optional.of(scan);
    }

    /** As {@link SharedLog#onCompacted}. */
    void take(CompactionResult.Install install) {
        if (install.log != scans) {
            return;
        }
        takeSegments();
        apply(install.changes);
        if (log.active().isPresent() && log.active().get().ordinal() == install.sealOrdinal) {
            log.rollActive();
        }
    }

    private void apply(List<CompactionResult.Change> changes) {
        PartitionTable partitions = log.tables().partitions;
        for (CompactionResult.Change change : changes) {
            int row = partitions.find(
                    change.key().idMsb(), change.key().idLsb(), change.key().partition());
            if (row >= 0) {
                partitions.addBytes(row, Math.max(change.bytes(), -partitions.sizeBytes(row)));
                log.tables().transactions.onCompacted(row, change.compactedEnd());
            }
        }
    }

    /** Takes the segments that were made since; a scan may be under way. */
    void takeSegments() {
        List<Compactor.Made> made = scans.takeMade();
        if (!made.isEmpty()) {
            SegmentSet segments = log.segments();
            segments.compacted(segments.compacted()
                    .with(made.stream().map(Compactor.Made::segment).toList()));
            made.forEach(one -> apply(one.changes()));
            log.views().forget();
            reclaim.raise();
        }
    }
}
