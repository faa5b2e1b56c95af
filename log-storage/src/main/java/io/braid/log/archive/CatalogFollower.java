package io.braid.log.archive;

import io.braid.log.catalog.ArchiveState;
import io.braid.log.catalog.Catalog;
import io.braid.log.catalog.CatalogEntry;
import io.braid.log.catalog.OpenArchive;
import io.braid.log.merge.CompactionView;
import io.braid.log.merge.Compactor;
import io.braid.log.remote.ObjectName;
import io.braid.log.segment.CompactedCursor;
import io.braid.log.segment.CompactedSet;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentSlice;
import io.braid.log.store.StoreException;
import io.braid.log.table.ArchiveMarks;
import io.braid.log.table.PartitionKey;
import io.braid.log.table.PartitionState;
import io.braid.log.table.TableReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Applies the newest catalog once its entry is committed, on the leader and on followers alike. */
final class CatalogFollower extends ArchiveJob {
    private final ReplicaArchive replica;
    private final LocalCopies copies;
    /** The catalog that this replica wrote or downloaded last. */
    private Catalog known;

    /** The frontier that {@link #known} requires, because one of its segments spans the current one. */
    private long neededLsn;

    /** The last catalog that a missing or corrupt object kept this replica from applying, or null. */
    private volatile Blockage blockage;

    private record Blockage(ObjectName catalog, String reason, long sinceMs) {}

    CatalogFollower(ReplicaArchive replica, LocalCopies copies) {
        // The jobs that change what a pass reads exclude it until their catalog is applied.
        super(Trait.ALLOWS_COMPACTION);
        this.replica = replica;
        this.copies = copies;
        this.known = replica.catalog();
    }

    Catalog known() {
        return known;
    }

    /** Returns whether the applied catalog is about to be replaced. */
    boolean isCatchingUp() {
        return !replica.isCurrent() && failure() == null && neededLsn == 0;
    }

    /** Returns the time for which damage in the store has kept the last catalog from being applied, or -1. */
    long blockedForMs(long nowMs) {
        Blockage last = blockage;
        return last != null
                        && !replica.isCurrent()
                        && replica.log.marks().catalog().orElseThrow().name().equals(last.catalog())
                ? nowMs - last.sinceMs()
                : -1;
    }

    void onKnown(Catalog catalog) {
        known = catalog;
        neededLsn = 0;
    }

    @Override
    boolean isDue(long nowMs) {
        if (replica.isCurrent()) {
            return false;
        }
        ArchiveMarks.CatalogMark mark = replica.log.marks().catalog().orElseThrow();
        return mark.lsn() < replica.log.committedLsn()
                && (!mark.name().equals(known.name())
                        || neededLsn <= Math.min(known.endLsn(), replica.log.replaceableLsn()));
    }

    @Override
    Task start(long nowMs) {
        ArchiveMarks.CatalogMark mark = replica.log.marks().catalog().orElseThrow();

        Task task = follow(mark, nowMs);
        return () -> {
            try {
                Runnable step = task.run();
                blockage = null;
                return step;
            } catch (StoreException e) {
                onStoreFailed(mark.name(), e, nowMs);
                throw e;
            }
        };
    }

    /** Reports corrupt new objects, because a replica that has already applied the catalog may be able to repair them. */
    private void onStoreFailed(ObjectName catalog, StoreException failure, long nowMs) throws StoreException {
        Blockage last = blockage;
        if (last == null || !last.catalog().equals(catalog) || !last.reason().equals(failure.getMessage())) {
            blockage = failure.concernsOneObject() ? new Blockage(catalog, failure.getMessage(), nowMs) : null;
        }
        for (CatalogEntry entry : known.entries()) {
            if (!replica.open().has(entry)
                    && replica.context.objects().suspects().remove(entry.name())
                    && failure.kind() == StoreException.Kind.DAMAGED) {
                replica.reportCorrupt(entry.name());
            }
        }
    }

    private Task follow(ArchiveMarks.CatalogMark mark, long nowMs) {
        if (!mark.name().equals(known.name())) {
            return () -> {
                Catalog loaded = Catalog.load(
                        replica.remote().store(), replica.context.objects().keys(), mark.name());
                return () -> onKnown(loaded);
            };
        }
        if (known.firstEpoch() != replica.catalog().firstEpoch() && replica.needsObjects()) {
            return () -> {
                throw new IOException(
                        "the leader has started a new archive, but this log needs the old one; replace this replica");
            };
        }
        if (known.endLsn() < replica.open().state().frontierLsn()
                || (known.firstEpoch() == replica.catalog().firstEpoch()
                        && known.nextCompacted() < replica.catalog().nextCompacted())) {
            return () -> {
                throw new StoreException(
                        StoreException.Kind.MISSING,
                        "the leader has returned to an earlier catalog; if it does not catch up, replace this replica");
            };
        }
        replica.log.requestCheckpoint(known.endLsn());
        ArchiveState state = replica.open().state().with(known, mark.lsn());
        long frontier = state.boundaryFrom(state.frontierLsn(), replica.log.segments());
        if (frontier > state.frontierLsn() && frontier > Math.min(known.endLsn(), replica.log.replaceableLsn())) {
            return () -> () -> neededLsn = frontier;
        }
        CompactionView view = replica.log.view();
        return () -> apply(state.advancedTo(frontier, view.segments().all()), view, nowMs);
    }

    private Runnable apply(ArchiveState state, CompactionView view, long nowMs) throws IOException {
        OpenArchive before = replica.open();
        if (!before.state().exists()) {
            // Index files without this file then indicate that it was lost.
            replica.unlessStopped(() -> before.state().write(replica.context.files()));
        }
        OpenArchive next = before;
        try (TableReader partitions = view.tables().reader()) {
            next = before.open(state, replica.context.objects());
            copies.prepare(before, next, partitions, nowMs);
            for (CatalogEntry entry : next.catalog().inLogOrder()) {
                if (!before.has(entry)) {
                    next.controls(entry, replica.context.objects()).download();
                }
            }
            return replica.save(next, changes(before, next, view, partitions));
        } catch (IOException | RuntimeException e) {
            next.closeExcept(before);
            throw e;
        }
    }

    /** Derives the effects of the leader's compaction on the partition rows from the new segments' indexes. */
    private static List<Compactor.Change> changes(
            OpenArchive before, OpenArchive next, CompactionView view, TableReader partitions) throws IOException {
        List<Compactor.Change> changes = new ArrayList<>();
        CompactedCursor compacted = CompactedSet.of(next.compacted()).cursor();
        for (Segment segment :
                next.except(before).stream().filter(Segment::isCompacted).toList()) {
            segment.index().forEach(entry -> {
                PartitionKey key = entry.key();
                PartitionState state = partitions.find(key.idMsb(), key.idLsb(), key.partition());
                List<SegmentSlice> slices = compacted.slices(key);
                if (state != null && slices.get(slices.size() - 1).segment() == segment) {
                    long end = entry.lastOffset() + 1;
                    long oldBytes = end == state.nextOffset()
                            ? state.sizeBytes()
                            : view.index().of(state).bytesBetween(state.logStartOffset(), end);
                    long bytes = Math.min(
                            0,
                            slices.stream()
                                            .mapToLong(slice -> slice.entry().bytes())
                                            .sum()
                                    - oldBytes);
                    if (bytes != 0 || !state.aborted().isEmpty()) {
                        changes.add(new Compactor.Change(key.idMsb(), key.idLsb(), key.partition(), bytes, end));
                    }
                }
                return true;
            });
        }
        return changes;
    }
}
