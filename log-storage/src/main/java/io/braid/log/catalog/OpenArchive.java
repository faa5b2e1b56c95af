package io.braid.log.catalog;

import io.braid.log.index.SegmentInfo;
import io.braid.log.remote.ObjectControls;
import io.braid.log.remote.ObjectName;
import io.braid.log.remote.RemoteObject;
import io.braid.log.remote.ShardObjects;
import io.braid.log.segment.ArchivedSegments;
import io.braid.log.segment.CompactedSet;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** An {@link ArchiveState} with a segment for each catalog entry. Immutable and thread-safe. */
public final class OpenArchive {
    public static final OpenArchive NONE = new OpenArchive(ArchiveState.NONE, Map.of(), List.of());

    private final ArchiveState state;
    private final Map<ObjectName, Segment> segments;
    private final List<CompactedSet.Member> compacted;

    private OpenArchive(ArchiveState state, Map<ObjectName, Segment> segments, List<CompactedSet.Member> compacted) {
        this.state = state;
        this.segments = segments;
        this.compacted = compacted;
    }

    /** Opens a later state, which shares the segments that both have. Blocks while it downloads missing indexes. */
    public OpenArchive open(ArchiveState later, ShardObjects objects) throws IOException {
        Map<Segment, CompactedSet.Member> known = new HashMap<>();
        compacted.forEach(member -> known.put(member.segment(), member));
        OpenArchive next = new OpenArchive(later, new HashMap<>(), new ArrayList<>());
        try {
            for (CatalogEntry entry : later.catalog().entries()) {
                Segment segment = has(entry) ? segment(entry) : segmentOf(objects.open(entry.object()), entry.info());
                next.segments.put(entry.name(), segment);
                if (entry.isCompacted()) {
                    next.compacted.add(has(entry) ? known.get(segment) : CompactedSet.Member.of(segment, entry.run()));
                }
            }
            return next;
        } catch (IOException | RuntimeException e) {
            next.closeExcept(this);
            throw e;
        }
    }

    public static Segment segmentOf(RemoteObject object, SegmentInfo info) {
        return Segment.sealed(info, SegmentFile.sealed(object, object.segmentPath()));
    }

    /** See {@link ArchiveState#advancedTo}. */
    public OpenArchive advancedTo(long lsn, List<Segment> own) {
        return new OpenArchive(state.advancedTo(lsn, own), segments, compacted);
    }

    public ArchiveState state() {
        return state;
    }

    public Catalog catalog() {
        return state.catalog();
    }

    public boolean has(CatalogEntry entry) {
        return segments.containsKey(entry.name());
    }

    public Segment segment(CatalogEntry entry) {
        return segments.get(entry.name());
    }

    public RemoteObject object(CatalogEntry entry) {
        return (RemoteObject) segment(entry).file().store();
    }

    /** Reads the entry's index. */
    public ObjectControls controls(CatalogEntry entry, ShardObjects objects) throws IOException {
        return new ObjectControls(
                objects, object(entry), segment(entry).index().batch(0).position());
    }

    /** Returns the entries whose objects are known to be missing or corrupt. */
    public List<CatalogEntry> damaged() {
        return catalog().entries().stream()
                .filter(entry -> object(entry).health().isDamaged())
                .toList();
    }

    /** Like {@link ArchiveState#boundaryUpTo}, but keeps the replica's own segments from the first damaged object on. */
    public long intactBoundaryUpTo(long limitLsn, List<Segment> own) {
        return state.boundaryUpTo(
                damaged().stream()
                        .filter(entry -> !state.reads(entry))
                        .mapToLong(entry -> entry.info().firstLsn())
                        .reduce(limitLsn, Math::min),
                own);
    }

    /** Returns the segments below the frontier. */
    public ArchivedSegments belowFrontier() {
        return new ArchivedSegments(
                catalog().inLogOrder().stream()
                        .filter(state::reads)
                        .map(this::segment)
                        .toList(),
                state.replaced());
    }

    /** Like {@link #belowFrontier}, as if the frontier had reached the end of the catalog. */
    public ArchivedSegments belowEnd(List<Segment> own) {
        return advancedTo(catalog().endLsn(), own).belowFrontier();
    }

    public List<CompactedSet.Member> compacted() {
        return compacted;
    }

    /** Returns the segments that another archive lacks. */
    public List<Segment> except(OpenArchive other) {
        return segments.entrySet().stream()
                .filter(named -> !other.segments.containsKey(named.getKey()))
                .map(Map.Entry::getValue)
                .toList();
    }

    public void closeExcept(OpenArchive other) throws IOException {
        for (Segment segment : except(other)) {
            segment.close();
        }
    }
}
