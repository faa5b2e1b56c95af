package io.braid.log.archive;

import io.braid.log.catalog.ArchiveState;
import io.braid.log.catalog.Catalog;
import io.braid.log.catalog.CatalogEntry;
import io.braid.log.catalog.OpenArchive;
import io.braid.log.merge.CompactionView;
import io.braid.log.remote.ObjectName;
import io.braid.log.segment.CompactedCursor;
import io.braid.log.segment.CompactedSet;
import io.braid.log.segment.Segment;
import io.braid.log.sorted.CorruptSegmentException;
import io.braid.log.store.StoreException;
import io.braid.log.table.TableReader;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Finds the dead batches in the archive from the local indexes, and carries out the {@link ArchivePlanner}'s decisions. */
final class Rewrites extends ArchiveJob {
    /** A scan ends after this many directory entries, and the next one continues with the least recently scanned. */
    private static final int SCAN_ENTRIES = 1 << 20;

    /** The pause after a scan, as a multiple of its duration. */
    private static final int PAUSE_RATIO = 50;

    private final CatalogPublisher publisher;
    private final ReplicaArchive replica;
    private final ArchiveRun run;
    private final CompactedUploads compacted;
    private final Map<ObjectName, Scan> scans = new ConcurrentHashMap<>();
    /** The objects that could not be read. They are skipped until no other work is left. */
    private final Map<ObjectName, String> damaged = new ConcurrentHashMap<>();

    private boolean due;
    private long nextScanMs;

    /** @param deaths see {@link ArchivableLog#deaths} */
    private record Scan(ObjectUsage usage, long deaths, long atMs) {
        static final Scan NONE = new Scan(new ObjectUsage(0, 0, 0), -1, -1);
    }

    Rewrites(CatalogPublisher publisher, ArchiveRun run, CompactedUploads compacted) {
        super(Trait.UPLOADS);
        this.publisher = publisher;
        this.replica = publisher.replica;
        this.run = run;
        this.compacted = compacted;
    }

    void request() {
        due = true;
    }

    private Scan scanOf(CatalogEntry entry) {
        return scans.getOrDefault(entry.name(), Scan.NONE);
    }

    long deadBytes() {
        return replica.catalog().entries().stream()
                .mapToLong(entry -> scanOf(entry).usage().deadBytes())
                .sum();
    }

    /** Returns whether the scans have seen all deletions. */
    boolean isScanned() {
        return replica.catalog().entries().stream()
                .allMatch(entry -> scanOf(entry).deaths() == replica.log.deaths());
    }

    @Override
    boolean isDue(long nowMs) {
        return due
                && publisher.canPublish()
                && compacted.ownRunsAreArchived()
                && !replica.catalog().entries().isEmpty();
    }

    @Override
    Task start(long nowMs) {
        CompactionView view = replica.log.view();
        Catalog catalog = replica.catalog();
        long deaths = replica.log.deaths();
        // A merged object may span a replica's frontier, which must then be able to move on to a cut.
        boolean mayMerge = replica.log.marks().cutsFrom(catalog.endLsn()).contains(catalog.endLsn());
        long replaceableLsn = replica.log.replaceableLsn();
        return () -> {
            if (nowMs >= nextScanMs) {
                scan(view, deaths, nowMs);
            }
            ArchivePlanner planner = planner(Set.of());
            List<CatalogEntry> changed = Stream.concat(planner.dead().stream(), planner.dying().stream())
                    .toList();
            if (!changed.isEmpty()) {
                return publisher.publish(
                        catalog.endLsn(),
                        changed,
                        planner.dying().stream()
                                .map(entry -> entry.deadSince(nowMs))
                                .toList());
            }
            ArchivePlanner readable = planner(damaged.keySet());
            List<CatalogEntry> inputs = readable.rewrite(nowMs)
                    .or(this::awaitingErasure)
                    .map(List::of)
                    .orElseGet(() -> mayMerge ? merge(readable, view, replaceableLsn) : List.of());
            return inputs.isEmpty()
                    ? finish()
                    : publisher.publish(catalog.endLsn(), inputs, rewrite(inputs, view, nowMs));
        };
    }

    /**
     * Returns the objects to merge, unless the result would move the frontier too far to be applied now. That catalog
     * would block uploads and restore points for as long as a follower's copy pins an old checkpoint.
     */
    private List<CatalogEntry> merge(ArchivePlanner planner, CompactionView view, long replaceableLsn) {
        List<CatalogEntry> inputs = planner.merge();
        ArchiveState state = replica.open().state();
        if (inputs.isEmpty() || inputs.get(0).info().firstLsn() >= state.frontierLsn()) {
            return inputs;
        }
        long frontier = state.boundaryFrom(
                inputs.get(inputs.size() - 1).info().endLsn(), view.segments().all());
        return frontier <= Math.max(state.frontierLsn(), replaceableLsn) ? inputs : List.of();
    }

    /** Returns the oldest object with erased data. The cleaner rewrites the compacted objects, all in one pass. */
    private Optional<CatalogEntry> awaitingErasure() {
        return replica.catalog().inLogOrder().stream()
                .filter(entry -> replica.open().segment(entry).awaitsErasure() && !damaged.containsKey(entry.name()))
                .findFirst();
    }

    private Runnable finish() throws StoreException {
        Optional<String> reason = damaged.values().stream().findAny();
        damaged.clear();
        if (reason.isPresent()) {
            throw new StoreException(StoreException.Kind.DAMAGED, reason.get());
        }
        return () -> due = false;
    }

    private ArchivePlanner planner(Set<ObjectName> excluded) {
        Map<ObjectName, ObjectUsage> usage = new HashMap<>();
        scans.forEach((name, scan) -> usage.put(name, scan.usage()));
        usage.keySet().removeAll(excluded);
        return new ArchivePlanner(replica.catalog(), usage, replica.remote().settings());
    }

    private void scan(CompactionView view, long deaths, long nowMs) throws IOException {
        long startMs = replica.remote().monotonicMs();
        scans.keySet().retainAll(replica.catalog().names());
        Iterator<CatalogEntry> outdated = replica.catalog().entries().stream()
                .filter(entry -> scanOf(entry).deaths() != deaths)
                .sorted(Comparator.comparingLong(entry -> scanOf(entry).atMs()))
                .iterator();
        CompactedCursor cursor = CompactedSet.of(replica.open().compacted()).cursor();
        try (TableReader partitions = view.tables().reader()) {
            for (long work = 0; work < SCAN_ENTRIES && outdated.hasNext(); ) {
                CatalogEntry entry = outdated.next();
                Segment segment = replica.open().segment(entry);
                scans.put(entry.name(), new Scan(ObjectUsage.of(segment, partitions, cursor), deaths, nowMs));
                work += segment.index().partitions();
            }
        }
        nextScanMs = nowMs + PAUSE_RATIO * (replica.remote().monotonicMs() - startMs);
    }

    private List<CatalogEntry> rewrite(List<CatalogEntry> inputs, CompactionView view, long nowMs) throws IOException {
        OpenArchive archive = replica.open();
        List<Segment> segments = inputs.stream().map(archive::segment).toList();
        try {
            if (inputs.get(0).isCompacted()) {
                return run.copy(
                        view,
                        archive.compacted().stream()
                                .filter(member -> segments.contains(member.segment()))
                                .toList(),
                        nowMs);
            }
            return publisher.merge(view, segments, nowMs);
        } catch (CorruptSegmentException e) {
            for (CatalogEntry entry : inputs) {
                archive.object(entry).discardCopy();
                damaged.put(entry.name(), e.getMessage());
            }
            throw e;
        } catch (StoreException e) {
            if (e.concernsOneObject()) {
                inputs.forEach(entry -> damaged.put(entry.name(), e.getMessage()));
            }
            throw e;
        }
    }
}
