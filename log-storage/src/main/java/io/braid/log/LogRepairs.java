package io.braid.log;

import io.braid.log.damage.EntryRepair;
import io.braid.log.damage.Hole;
import io.braid.log.disk.IoSupplier;
import io.braid.log.entry.LostEntries;
import io.braid.log.files.LogContext;
import io.braid.log.merge.LiveManifest;
import io.braid.log.read.EntryView;
import io.braid.log.read.LostSegments;
import io.braid.log.read.PartitionView;
import io.braid.log.recovery.GapMarker;
import io.braid.log.segment.Segment;
import io.braid.log.table.EpochEndLsn;
import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Starts the repairs of a log, and serves those of its other replicas. A repair that changes the segments or the tables takes effect
 * while the log closes. Owned by the shard thread.
 */
public final class LogRepairs {
    private final SharedLog log;
    private final LogContext context;
    private final LogState state;
    private final LiveManifest manifest;
    private final MaintenanceLanes maintenance;

    private Optional<EntryRepair> replay = Optional.empty();
    private Optional<SegmentRepair> restore = Optional.empty();
    private boolean dropsMissingFiles;
    private long recoveredLsn;

    LogRepairs(SharedLog log, LogContext context, LogState state, LiveManifest manifest, MaintenanceLanes maintenance) {
        this.log = log;
        this.context = context;
        this.state = state;
        this.manifest = manifest;
        this.maintenance = maintenance;
    }

    void onRecovered(long nextLsn) {
        recoveredLsn = nextLsn;
    }

    /** Returns a read of one verified batch for a replica that patches it. The read blocks, and any thread may run it. */
    public IoSupplier<Optional<ByteBuffer>> batchAt(PartitionKey key, long baseOffset) {
        int row = log.partitions().find(key.idMsb(), key.idLsb(), key.partition());
        if (row < 0) {
            return Optional::empty;
        }
        PartitionView view = log.view(row);
        return () -> view.batchAt(baseOffset);
    }

    /**
     * Returns a read of the intact entries in a range for a replica that patches them. It omits merged entries, and those that the
     * other log may not share. The read blocks, and any thread may run it.
     *
     * @param epoch see {@link EntryRepair#epochOf}
     */
    public IoSupplier<ByteBuffer> entriesAt(long fromLsn, long toLsn, int epoch) {
        EpochEndLsn shared = log.epochs().endOf(epoch, log.nextLsn());
        long endLsn = shared.leaderEpoch() == epoch ? Math.min(toLsn, shared.endLsn()) : fromLsn;
        EntryView view = log.entries();
        return () -> view.intactEntries(fromLsn, endLsn, epoch, Hole.MAX_BYTES);
    }

    /** Starts an attempt to fill the log's holes. */
    public EntryRepair repairEntries() {
        Optional<LostEntries> gap = log.lostAtRecovery().filter(entries -> entries.toLsn() > entries.fromLsn());
        return new EntryRepair(
                context,
                state.logTag(),
                log.damage(),
                new LostSegments(log.segments().list(), state.index(), state.snapshot()),
                log.epochs().copy(),
                log.entries().offsets().countedFrom(),
                gap,
                gap.filter(entries -> log.nextLsn() == recoveredLsn && canReplay(entries))
                        .isPresent());
    }

    /** Makes {@link SharedLog#close} complete a repair that needs a replay. Returns false if the log has continued meanwhile. */
    public boolean replayAfterClose(EntryRepair repair) {
        if (repair.isOf(log.segments().all())
                && log.nextLsn() == recoveredLsn
                && log.lostAtRecovery().filter(this::canReplay).isPresent()) {
            replay = Optional.of(repair);
        }
        return awaitsReplay();
    }

    /** A checkpoint below the end of a gap is older than the loss, so it has the effects of all earlier entries. */
    private boolean canReplay(LostEntries gap) {
        return log.canReplayTo(gap.toLsn() - 1);
    }

    /** Starts an attempt to write the segments of a gap again, unless the log has continued. It may have reused their offsets. */
    public Optional<GapRebuild> rebuildGap() {
        return log.lostEntries()
                .filter(gap -> gap.toLsn() > gap.fromLsn() && log.nextLsn() == recoveredLsn && !awaitsReplay())
                .filter(gap -> log.segments().all().stream().allMatch(Segment::isSealed))
                .map(gap -> new GapRebuild(context, log, gap));
    }

    /** Starts an attempt to return segments from an earlier copy of this log. */
    public SegmentRestore restoreSegments() {
        return new SegmentRestore(
                context.files(), log.damage(), log.contents(), log.epochs().copy());
    }

    /** Starts an attempt to rebuild segments from another replica, if the log needs and allows one. An archive fixes their boundaries. */
    public Optional<SegmentRebuild> rebuildSegments() {
        return log.damage().areTablesComplete() && !state.hasArchive() && !awaitsReplay()
                ? Optional.of(new SegmentRebuild(
                                context,
                                log.damage(),
                                manifest,
                                log.contents(),
                                log.epochs().copy()))
                        .filter(SegmentRebuild::isNeeded)
                : Optional.empty();
    }

    /** Makes {@link SharedLog#close} install the prepared segments. */
    public void restoreAfterClose(SegmentRepair prepared) {
        restore = Optional.of(prepared);
    }

    /** Makes {@link SharedLog#close} give up the segments of which only an index is left. Returns whether there are any. */
    public boolean dropMissingFilesAfterClose() {
        dropsMissingFiles = !maintenance.losses().withoutFile().isEmpty();
        return dropsMissingFiles;
    }

    /** Returns whether the log must be closed and opened again, without any further change. */
    public boolean awaitsReplay() {
        return replay.isPresent() || restore.isPresent() || dropsMissingFiles;
    }

    /** Writes the last checkpoint of a closing log. Blocks. */
    void finishMaintenance() throws IOException {
        if (dropsMissingFiles) {
            maintenance.losses().dropWithoutFile(maintenance.deleted(), maintenance::finish);
        } else {
            maintenance.finish();
        }
    }

    /** Completes the prepared repair of a closing log. Blocks. */
    void install() throws IOException {
        Optional<LostEntries> lost = log.lostAtRecovery();
        if (replay.isPresent() && canReplay(lost.orElseThrow())) {
            replay.get().prepareReplay();
            GapMarker.remove(context.files().directory());
        } else if (restore.isPresent()) {
            restore.get().install(log.segments().list(), manifest, maintenance.deleted(), lost);
        }
    }
}
