package io.braid.log.recovery;

import io.braid.log.catalog.ArchiveState;
import io.braid.log.catalog.CatalogEntry;
import io.braid.log.catalog.OpenArchive;
import io.braid.log.disk.DurableFiles;
import io.braid.log.disk.FileStep;
import io.braid.log.entry.LostEntries;
import io.braid.log.files.LogContext;
import io.braid.log.files.LogFiles;
import io.braid.log.remote.RemoteObject;
import io.braid.log.segment.ArchivedSegments;
import io.braid.log.segment.Segment;
import io.braid.log.sorted.ManifestFile;
import io.braid.log.sorted.SegmentManifest;
import io.braid.log.table.ArchiveMarks;
import io.braid.log.table.Checkpoint;
import io.braid.log.table.LogTables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Opens a log's archive during recovery. It needs the store only for missing indexes, lost segments or a lost checkpoint. Blocks. */
final class ArchiveRecovery {
    /** A larger download would delay the start of the node's other shards. */
    private static final long MAX_PROMPT_BYTES = 1L << 30;

    private final LogContext context;
    private final LogFiles files;
    private final LossReport report;
    private OpenArchive archive = OpenArchive.NONE;

    ArchiveRecovery(LogContext context, LossReport report) {
        this.context = context;
        this.files = context.files();
        this.report = report;
    }

    OpenArchive archive() {
        return archive;
    }

    /** Opens the archive and deletes the files that it has replaced. Returns the manifest without them. */
    SegmentManifest open(SegmentManifest manifest) throws IOException {
        ArchiveState state = read();
        if (state.exists() && !state.isWritten(files)) {
            state.write(files);
        }
        context.objects().keepOnly(state.catalog().names());
        archive = OpenArchive.NONE.open(state, context.objects());
        int last = archive.belowFrontier().lastReplaced();
        if (last < 0) {
            return manifest;
        }
        List<SegmentManifest.Sorted> sorted = manifest.segments().stream()
                .filter(one -> one.lastOrdinal() <= last)
                .toList();
        SegmentManifest left = manifest.without(
                sorted.stream().map(SegmentManifest.Sorted::firstOrdinal).toList());
        if (!sorted.isEmpty()) {
            ManifestFile.write(files, left, FileStep.NONE);
        }
        List<Path> replaced = new ArrayList<>();
        sorted.forEach(one -> replaced.add(files.directory().resolve(one.file())));
        Stream.concat(files.sealedSegments().stream(), files.lostSegments().stream())
                .filter(one -> one.segment() <= last)
                .forEach(one -> replaced.add(one.path()));
        for (Path segment : replaced) {
            Files.deleteIfExists(LogFiles.index(segment));
            Files.deleteIfExists(segment);
        }
        return left;
    }

    private ArchiveState read() throws IOException {
        return ArchiveState.read(files)
                .orElseThrow(() -> new IOException(
                        files.archive() + " and its copy are missing or corrupt; replace this replica"));
    }

    /**
     * Moves the frontier past lost entries if the store has intact copies of all segments up to them. After a result of true,
     * recovery must start again.
     *
     * @param own the replica's remaining segments
     */
    boolean replaceLost(LostEntries gap, List<Segment> own) throws IOException {
        ArchiveState state = archive.state();
        long frontier = state.boundaryFrom(gap.toLsn(), own);
        if (gap.toLsn() <= Math.max(gap.fromLsn(), state.frontierLsn())
                || frontier > state.catalog().endLsn()) {
            return false;
        }
        List<RemoteObject> objects = state.catalog().inLogOrder().stream()
                .filter(entry -> !state.reads(entry) && entry.info().endLsn() <= frontier)
                .map(archive::object)
                .toList();
        if (objects.stream().mapToLong(object -> object.stored().sizeBytes()).sum() > MAX_PROMPT_BYTES) {
            context.objects().remote().postponeOnce(context.shard());
        }
        for (RemoteObject object : objects) {
            object.health().verify();
            if (object.health().isDamaged()) {
                return false;
            }
        }
        for (Path checkpoint : files.checkpoints()) {
            if (LogFiles.checkpointLsn(checkpoint) < frontier) {
                Files.delete(checkpoint); // A replay cannot start within an object.
            }
        }
        DurableFiles.force(files.directory());
        state.advancedTo(frontier, own).write(files);
        report.corruption(
                gap.fromLsn(), gap.toLsn(), files.directory(), 0, "lost segments replaced with archived objects");
        return true;
    }

    /** Downloads the index files that do not match their objects. */
    void repairIndexes() throws IOException {
        for (CatalogEntry entry : read().catalog().entries()) {
            RemoteObject object = context.objects().open(entry.object());
            if (!object.hasIntactIndex()) {
                report.corruption(0, 0, object.indexFile(), 0, "corrupt index downloaded again");
                object.downloadIndex();
            }
        }
    }

    /** Applies to the tables what the checkpoint lacks of the segments below the frontier. */
    void replay(LogTables tables, Checkpoint.Position from, Checkpoint.Spill spill) throws IOException {
        ArchivedSegments archived = archive.belowFrontier();
        for (Segment segment : archived.segments()) {
            spill.run(tables);
            if (segment.endLsn() > from.lsn()) {
                SortedReplay.replay(segment, tables, CatalogEntry.SHARED, report::corruption);
            }
            if (archived.aliasOf(segment) >= from.firstUnindexedSegment()) {
                SealedSegments.setNewest(segment, archived.aliasOf(segment), tables);
            }
        }
    }

    /** Names the catalog in the tables if the entry that did so was lost with the checkpoints. */
    void finish(LogTables tables) {
        ArchiveState state = archive.state();
        if (tables.archive.catalog().map(ArchiveMarks.CatalogMark::lsn).orElse(-1L) < state.catalogLsn()) {
            tables.archive.onCatalog(state.catalogLsn(), state.catalog().name(), Long.MAX_VALUE);
        }
    }
}
