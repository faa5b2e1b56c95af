package io.braid.log.segment;

import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.index.Ordinals;
import io.braid.log.index.SegmentIndex;
import io.braid.log.index.SegmentIndexes;
import io.braid.log.sorted.SegmentManifest;
import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A snapshot of a log's segments in order. Lookups need a snapshot to follow the links between segments, because a
 * merged segment takes over the ordinals of its inputs. Immutable and thread-safe.
 */
public final class SegmentList implements SegmentIndexes {
    private final List<Segment> segments;
    private final CompactedSet compacted;
    private final List<SegmentManifest.Lost> lost;

    private final ArchivedSegments archived;
    private final List<Segment> inLogOrder;
    private final List<Loss> losses;

    SegmentList(
            ArchivedSegments archived,
            List<Segment> segments,
            CompactedSet compacted,
            List<SegmentManifest.Lost> lost) {
        this.segments = List.copyOf(segments);
        this.lost = lost;
        this.archived = archived;
        this.inLogOrder = archived.segments().isEmpty()
                ? this.segments
                : Stream.concat(archived.segments().stream(), segments.stream()).toList();
        this.compacted = compacted;
        this.losses = findLosses();
    }

    /** Returns the compacted segments, whose ordinals are above all others. */
    @Override
    public CompactedSet compacted() {
        return compacted;
    }

    /** Returns the replica's own segments. */
    public List<Segment> all() {
        return segments;
    }

    public ArchivedSegments archived() {
        return archived;
    }

    /** Returns the archived segments that readers use, followed by the replica's own. */
    public List<Segment> inLogOrder() {
        return inLogOrder;
    }

    /** Returns false if no segment is archived. Compacted segments may be. */
    public boolean mayReadArchive() {
        return !archived.segments().isEmpty() || !compacted.isEmpty();
    }

    /** LSNs at which the replica's own segments may have lost batches without a trace in an index. */
    public record Loss(long fromLsn, long endLsn, SegmentManifest.Lost ordinals) {}

    /** Returns the sorted segments that have lost batches, and the ranges between segments that no deletion explains. */
    public List<Loss> losses() {
        return losses;
    }

    private List<Loss> findLosses() {
        List<Loss> found = new ArrayList<>();
        List<ArchivedSegments.Replaced> replaced = archived.replaced();
        long lsn = replaced.isEmpty() ? 0 : replaced.get(replaced.size() - 1).endLsn();
        int ordinal = archived.lastReplaced() + 1;
        for (Segment segment : segments) {
            boolean cutOff = ordinal == segment.ordinal() && segment != segments.get(0);
            if (lsn < segment.firstLsn() && (cutOff || hasLost(ordinal, segment.ordinal() - 1))) {
                found.add(new Loss(lsn, segment.firstLsn(), new SegmentManifest.Lost(ordinal, segment.ordinal() - 1)));
            }
            if (segment.isSorted() && (segment.hasHoles() || hasLost(segment.ordinal(), segment.lastOrdinal()))) {
                var ordinals = new SegmentManifest.Lost(segment.ordinal(), segment.lastOrdinal());
                found.add(new Loss(segment.firstLsn(), segment.endLsn(), ordinals));
            }
            lsn = segment.endLsn();
            ordinal = segment.lastOrdinal() + 1;
        }
        if (hasLost(ordinal, Integer.MAX_VALUE)) {
            found.add(new Loss(
                    lsn, Long.MAX_VALUE, new SegmentManifest.Lost(ordinal, SegmentManifest.FIRST_COMPACTED - 2)));
        }
        return List.copyOf(found);
    }

    private boolean hasLost(int first, int last) {
        return !lost.isEmpty() && lost.stream().anyMatch(range -> range.first() <= last && range.last() >= first);
    }

    /** Returns whether a segment has lost batches. */
    public boolean hasLost(int ordinal) {
        return hasLost(ordinal, ordinal);
    }

    /** Returns the segment that covers an ordinal, or null if it was deleted. */
    public Segment get(int ordinal) {
        if (ordinal >= SegmentManifest.FIRST_COMPACTED) {
            return compacted.get(ordinal);
        }
        if (Ordinals.isArchived(ordinal)) {
            return archived.get(ordinal);
        }
        int low = 0;
        int high = segments.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            Segment found = segments.get(middle);
            if (found.ordinal() > ordinal) {
                high = middle - 1;
            } else if (found.lastOrdinal() < ordinal) {
                low = middle + 1;
            } else {
                return found;
            }
        }
        return null;
    }

    /** Returns the highest ordinal covered by a sorted segment, or -1. All segments up to it are sealed. */
    public int lastSorted() {
        for (int i = segments.size() - 1; i >= 0; i--) {
            if (segments.get(i).isSorted()) {
                return segments.get(i).lastOrdinal();
            }
        }
        return archived.lastReplaced();
    }

    /**
     * {@inheritDoc}
     *
     * @throws SegmentDeletedException if the segment has been replaced, which requires a new list, or the log was
     *     closed
     */
    @Override
    public Optional<SegmentIndex> find(int ordinal) throws IOException {
        Segment segment = get(ordinal);
        return segment == null || !segment.isSealed() ? Optional.empty() : segment.indexUnlessDeleted();
    }

    @Override
    public int previousBeforeLost(int ordinal, PartitionKey key) throws IOException {
        if (!hasLost(ordinal)) {
            return archived.resolve(ordinal, key);
        }
        for (int i = segments.size() - 1; i >= 0; i--) {
            int older = segments.get(i).ordinal();
            Optional<SegmentIndex> index = segments.get(i).lastOrdinal() < ordinal ? find(older) : Optional.empty();
            if (index.isPresent() && index.get().find(key).isPresent()) {
                return older;
            }
        }
        return archived.newestIn(0, Long.MAX_VALUE, key);
    }

    /** Returns the indexes of the segments before an ordinal. */
    public SegmentIndexes before(int ordinal) {
        return new SegmentIndexes() {
            @Override
            public Optional<SegmentIndex> find(int segment) throws IOException {
                return Ordinals.precedes(segment, ordinal) ? SegmentList.this.find(segment) : Optional.empty();
            }

            @Override
            public int previousBeforeLost(int segment, PartitionKey key) throws IOException {
                return segment < ordinal ? SegmentList.this.previousBeforeLost(segment, key) : -1;
            }
        };
    }
}
