package io.braid.log.archive;

import io.braid.log.catalog.Catalog;
import io.braid.log.catalog.CatalogEntry;
import io.braid.log.catalog.OpenArchive;
import io.braid.log.index.SegmentInfo;
import io.braid.log.merge.CompactionView;
import io.braid.log.merge.RunCopy;
import io.braid.log.merge.RunTarget;
import io.braid.log.remote.SegmentData;
import io.braid.log.segment.CompactedSet;
import io.braid.log.segment.Segment;
import io.braid.log.sorted.SortedWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Uploads the runs of a leader's compaction passes. A run takes effect only as a whole and through the catalog, so that
 * all replicas drop the same tombstones and aborted records.
 *
 * <p>This object also keeps the cleaner thread and the archive's jobs apart: whoever holds it may write a run, replace
 * segments or look for orphans. The shard thread holds it initially. Thread-safe.
 *
 * <p>Runs that a replica compacted before the archive existed are never mixed with the archive's: a partition uses
 * whichever extend further, and a leader uploads its own first.
 */
final class ArchiveRun implements RunTarget {
    private final CatalogPublisher publisher;
    private final List<Segment> segments = new ArrayList<>();
    private final List<CatalogEntry> entries = new ArrayList<>();
    private Holder holder = Holder.JOBS;
    private int ordinal;
    private volatile boolean yieldsToFullDisk;

    private enum Holder {
        NOBODY,
        JOBS,
        CLEANER,
        /** A pass has succeeded, and its run must be published. */
        RESULT
    }

    ArchiveRun(CatalogPublisher publisher) {
        this.publisher = publisher;
    }

    /** Keeps passes from starting, and returns false if one has not been published yet. */
    synchronized boolean hold() {
        holder = holder == Holder.NOBODY ? Holder.JOBS : holder;
        return holder == Holder.JOBS;
    }

    /** Allows a pass that follows a catalog. */
    synchronized void release(Catalog applied) {
        if (holder == Holder.JOBS) {
            holder = Holder.NOBODY;
            ordinal = applied.nextCompacted();
        }
    }

    synchronized boolean isFree() {
        return holder == Holder.NOBODY;
    }

    /** Returns the run that must be published, or an empty list. */
    synchronized List<CatalogEntry> result() {
        return holder == Holder.RESULT ? List.copyOf(entries) : List.of();
    }

    synchronized void onPublished() {
        holder = Holder.JOBS;
    }

    /** Uploads a run that supersedes some compacted segments. Called by a job that holds this object. */
    List<CatalogEntry> copy(CompactionView view, List<CompactedSet.Member> members, long nowMs) throws IOException {
        entries.clear();
        ordinal = publisher.replica.catalog().nextCompacted();
        try {
            RunCopy.write(
                    view, members, this, publisher.replica.remote().settings().objectBytes(), nowMs);
            return List.copyOf(entries);
        } finally {
            closeSegments();
        }
    }

    @Override
    public synchronized boolean begin() {
        if (holder != Holder.NOBODY || isCanceled()) {
            return false;
        }
        holder = Holder.CLEANER;
        yieldsToFullDisk = publisher.replica.context.directory().writable();
        entries.clear();
        return true;
    }

    @Override
    public boolean isCanceled() {
        // A pass keeps local retention from freeing the disk.
        return publisher.hasEnded()
                || (yieldsToFullDisk && !publisher.replica.context.directory().writable());
    }

    @Override
    public boolean isImmediate() {
        return false;
    }

    @Override
    public SortedWriter create() throws IOException {
        return publisher.writer.create(ordinal, List.of());
    }

    @Override
    public CompactedSet.Member complete(SortedWriter writer, List<CompactedSet.Member> earlier, long nowMs)
            throws IOException {
        int run = earlier.isEmpty() ? ordinal : earlier.get(0).run();
        SegmentInfo info =
                new SegmentInfo(ordinal, ordinal, writer.firstLsn(), writer.endLsn(), 0, nowMs, CatalogEntry.SHARED);
        CatalogEntry entry = publisher.writer.upload(
                writer, SegmentData.FILE, info, run, CompactedSet.of(earlier), CatalogEntry.NEVER);
        ordinal++;
        entries.add(entry);
        Segment segment = OpenArchive.segmentOf(publisher.writer.objects().open(entry.object()), entry.info());
        segments.add(segment);
        return CompactedSet.Member.of(segment, run);
    }

    @Override
    public synchronized void end(boolean succeeded) throws IOException {
        yieldsToFullDisk = false;
        holder = succeeded && !entries.isEmpty() ? Holder.RESULT : Holder.NOBODY;
        closeSegments();
    }

    private void closeSegments() throws IOException {
        while (!segments.isEmpty()) {
            segments.remove(segments.size() - 1).close();
        }
    }
}
