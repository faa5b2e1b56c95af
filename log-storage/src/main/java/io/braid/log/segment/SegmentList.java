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
    /** The end of a loss after the newest segment. The next ordinal must still follow all own ones, which an archived one does not. */
    private static final int LAST_OWN = Ordinals.ARCHIVED - 2;

    private final List<Segment> segments;
    private final CompactedSet compacted;
    private final List<SegmentManifest.Lost> lost;

    private final ArchivedSegments archived;
    private final List<Segment> inLogOrder;
    private final List<Loss> losses;
    private final boolean lacksRecords;

    SegmentList(
            ArchivedSegments archived,
            List<Segment> segments,
            CompactedSet compacted,
            List<SegmentManifest.Lost> lost,
            boolean lacksRecords) {
        this.lacksRecords = lacksRecords;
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

    /** Returns the compacted and sorted segments that have lost batches, and the ranges between segments that no deletion explains. */
    public List<Loss> losses() {
        return losses;
    }

    /** Returns whether a partition may lack readable records due to a loss that no operator has accepted. */
    public boolean lacksRecords() {
        return lacksRecords;
    }

    /** Returns whether any loss has left no trace in an index, and is not accepted. Its records may all be deleted. */
    public boolean hasUnacceptedLoss() {
        return losses.stream()
                .map(Loss::ordinals)
                .anyMatch(one -> !one.accepted() && (one.first() > one.last() || hasLost(one.first(), one.last())));
    }

    public boolean hasAcceptedLoss() {
        return !lost.isEmpty() && lost.stream().anyMatch(SegmentManifest.Lost::accepted);
    }

    /** Returns whether a partition starts a compacted segment whose run has lost an earlier segment. */
    public boolean mayHaveLostFirstCompacted(PartitionKey key) {
        return compacted.own().stream()
                .anyMatch(member -> member.first().equals(key)
                        && member.run() < member.segment().ordinal()
                        && hasLost(member.run(), member.segment().ordinal() - 1));
    }

    private List<Loss> findLosses() {
        List<Loss> found = new ArrayList<>();
        List<ArchivedSegments.Replaced> replaced = archived.replaced();
        long lsn = replaced.isEmpty() ? 0 : replaced.get(replaced.size() - 1).endLsn();
        int ordinal = archived.lastReplaced() + 1;
        long rewrittenEndLsn = segments.isEmpty() ? Long.MAX_VALUE : lsn;
        for (Segment segment : segments) {
            boolean cutOff = ordinal == segment.ordinal() && segment != segments.get(0);
            if (lsn < segment.firstLsn() && (cutOff || hasLost(ordinal, segment.ordinal() - 1))) {
                found.add(loss(lsn, segment.firstLsn(), ordinal, segment.ordinal() - 1));
            }
            if (segment.isSorted() && (segment.hasHoles() || hasLost(segment.ordinal(), segment.lastOrdinal()))) {
                found.add(loss(segment.firstLsn(), segment.endLsn(), segment.ordinal(), segment.lastOrdinal()));
            }
            if (segment.isSorted() || lsn < segment.firstLsn()) {
                rewrittenEndLsn = segment.isSorted() ? segment.endLsn() : segment.firstLsn();
            }
            lsn = segment.endLsn();
            ordinal = segment.lastOrdinal() + 1;
        }
        if (hasLost(ordinal, LAST_OWN)) {
            found.add(loss(lsn, Long.MAX_VALUE, ordinal, LAST_OWN));
        }
        if (hasLost(SegmentManifest.FIRST_COMPACTED, Integer.MAX_VALUE)) {
            // It comes first, because its check covers those of the other losses.
            found.add(0, loss(0, rewrittenEndLsn, SegmentManifest.FIRST_COMPACTED, Integer.MAX_VALUE));
        }
        return List.copyOf(found);
    }

    private Loss loss(long fromLsn, long endLsn, int first, int last) {
        List<SegmentManifest.Lost> causes = lost.stream()
                .filter(range -> first > last
                        ? range.first() == first && range.last() == last
                        : range.first() <= last && range.last() >= first)
                .toList();
        boolean accepted = !causes.isEmpty() && causes.stream().allMatch(SegmentManifest.Lost::accepted);
        return new Loss(fromLsn, endLsn, new SegmentManifest.Lost(first, last, accepted));
    }

    private boolean hasLost(int first, int last) {
        return !lost.isEmpty() && lost.stream().anyMatch(range -> range.first() <= last && range.last() >= first);
    }

    /** Returns whether a segment has lost batches. */
    public boolean hasLost(int ordinal) {
        return hasLost(ordinal, ordinal);
    }

    @Override
    public boolean mayReturn(int ordinal) {
        return hasLost(ordinal)
                && losses.stream()
                        .map(Loss::ordinals)
                        .anyMatch(one -> !one.accepted() && one.first() <= ordinal && ordinal <= one.last());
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
        Segment linked = get(ordinal);
        // Only a merge drops batches on purpose, so the index of any other segment has skipped corrupt ones.
        boolean skipped = linked != null
                && linked.isSealed()
                && !linked.isSorted()
                && !linked.isCompacted()
                && !linked.isArchived()
                && !linked.isDropped();
        if (!skipped && !hasLost(ordinal)) {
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

            @Override
            public boolean mayReturn(int segment) {
                return segment < ordinal && SegmentList.this.mayReturn(segment);
            }
        };
    }
}
