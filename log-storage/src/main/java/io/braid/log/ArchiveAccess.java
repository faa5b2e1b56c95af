package io.braid.log;

import io.braid.log.archive.ArchivableLog;
import io.braid.log.catalog.OpenArchive;
import io.braid.log.damage.LogDamage;
import io.braid.log.disk.IoTask;
import io.braid.log.merge.CompactionView;
import io.braid.log.merge.Compactor;
import io.braid.log.merge.Merger;
import io.braid.log.retention.ReclaimSignal;
import io.braid.log.segment.CompactedSet;
import io.braid.log.segment.FilePins;
import io.braid.log.segment.Segment;
import io.braid.log.table.ArchiveMarks;
import io.braid.log.table.EpochTable;
import io.braid.log.write.GroupFlusher;
import java.io.IOException;
import java.util.List;

/** Gives the archive access to the parts of an open log. */
record ArchiveAccess(
        LogState log,
        MaintenanceLanes maintenance,
        Checkpoints checkpoints,
        Merger merger,
        CompactionHandover compaction,
        ReclaimSignal reclaim,
        GroupFlusher flusher,
        FilePins pins)
        implements ArchivableLog {
    @Override
    public ArchiveMarks marks() {
        return log.tables().archive;
    }

    @Override
    public List<Segment> segments() {
        return log.segments().all();
    }

    @Override
    public CompactionView view() {
        return log.views().compaction();
    }

    @Override
    public LogDamage damage() {
        return maintenance.damage();
    }

    @Override
    public EpochTable epochs() {
        return log.tables().epochs.copy();
    }

    @Override
    public long nextLsn() {
        return log.nextLsn();
    }

    @Override
    public long committedLsn() {
        return log.committedLsn() == Long.MAX_VALUE ? 0 : log.committedLsn();
    }

    @Override
    public long deaths() {
        return reclaim.deaths();
    }

    @Override
    public long replaceableLsn() {
        long checkpointLsn = checkpoints.oldestLsn();
        long sealedLsn = segments().stream()
                .filter(segment -> !segment.isSealed())
                .mapToLong(Segment::firstLsn)
                .findFirst()
                .orElse(nextLsn());
        return checkpointLsn < 0 || checkpointLsn > committedLsn() ? 0 : Math.min(checkpointLsn, sealedLsn);
    }

    @Override
    public void requestCheckpoint(long lsn) {
        checkpoints.request(lsn);
    }

    @Override
    public boolean stopRewriting() {
        return compaction.stopLocalPasses() && merger.isIdle();
    }

    @Override
    public boolean isPinned() {
        return pins.isPinned();
    }

    @Override
    public List<Segment> install(OpenArchive archive, List<Compactor.Change> changes) {
        CompactedSet before = log.segments().compacted();
        List<Segment> replaced = log.segments().archive(archive.belowFrontier(), archive.compacted());
        if (log.segments().compacted() != before) {
            compaction.onArchivedRuns(changes);
        }
        log.views().invalidate();
        return replaced;
    }

    @Override
    public void flush() throws IOException {
        flusher.flush();
    }

    @Override
    public void exclusively(IoTask task) throws IOException {
        maintenance.exclusively(task);
    }

    @Override
    public void delete(List<Segment> replaced) throws IOException {
        merger.removeFromManifest(replaced, false);
        merger.remove(replaced);
    }
}
