package io.braid.log.segment;

import io.braid.log.index.SegmentIndex;
import io.braid.log.index.SegmentIndexes;
import io.braid.log.rows.BinarySearch;
import io.braid.log.sorted.SegmentManifest;
import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** The segments of a log in order. Only the shard thread changes it; any thread may read it. */
public final class SegmentSet implements SegmentIndexes {
    private volatile SegmentList segments = new SegmentList(
            ArchivedSegments.NONE,
            List.of(),
            new CompactedSet(Optional.of(this::compacted), List.of()),
            List.of(),
            false);
    private volatile List<SegmentManifest.Lost> lost = List.of();
    private final Map<PartitionKey, Long> givenUp = new ConcurrentHashMap<>();
    private final AtomicInteger givenUpChanges = new AtomicInteger();
    private final AtomicInteger truncations = new AtomicInteger();
    /** The lowest LSN from which all entries up to the end of the last segment are readable. Shard thread only. */
    private long startLsn;

    /** Returns an immutable list of the segments in log order. */
    public List<Segment> all() {
        return segments.all();
    }

    /** Returns the replica's own segments in log order, followed by its own compacted segments. */
    public List<Segment> withCompacted() {
        List<Segment> both = new ArrayList<>(all());
        compacted().own().forEach(member -> both.add(member.segment()));
        return both;
    }

    /** Returns a snapshot of the segments. */
    public SegmentList list() {
        return segments;
    }

    public void add(Segment segment) {
        List<Segment> next = new ArrayList<>(all());
        next.add(segment);
        set(next);
    }

    public void remove(List<Segment> removed) {
        List<Segment> next = new ArrayList<>(all());
        next.removeAll(removed);
        set(next);
        if (removed.stream().anyMatch(Segment::isCompacted)) {
            compacted(compacted().without(removed));
        }
    }

    /** Replaces the inputs of a merge with its output. */
    public void replace(List<Segment> old, Segment created) {
        List<Segment> next = new ArrayList<>(all());
        int at = next.indexOf(old.get(0));
        next.removeAll(old);
        next.add(at, created);
        set(next);
    }

    /** Switches to another state of the archive in one step, and returns the replica's own segments that it replaces. */
    public List<Segment> archive(ArchivedSegments archived, List<CompactedSet.Member> runs) {
        List<Segment> own = all();
        int kept = BinarySearch.first(own, segment -> segment.ordinal() > archived.lastReplaced());
        set(archived, own.subList(kept, own.size()), compacted().withArchived(runs));
        return own.subList(0, kept);
    }

    private void set(List<Segment> next) {
        set(segments.archived(), next, compacted());
    }

    private void set(ArchivedSegments archived, List<Segment> next, CompactedSet compacted) {
        if (!next.isEmpty()) {
            Segment last = next.get(next.size() - 1);
            int oldest = next.size() - 1;
            while (oldest > 0
                    && !next.get(oldest).isSorted()
                    && next.get(oldest - 1).endLsn() >= next.get(oldest).firstLsn()) {
                oldest--;
            }
            boolean merged = next.get(oldest).isSorted();
            Segment follower = merged && oldest + 1 < next.size() ? next.get(oldest + 1) : null;
            long afterRewritten = follower == null ? last.endLsn() : follower.firstLsn();
            startLsn = merged ? afterRewritten : next.get(oldest).firstLsn();
        }
        segments = new SegmentList(archived, next, compacted, lost, segments.lacksRecords());
    }

    /** Returns the compacted segments, which are not part of the log order. */
    @Override
    public CompactedSet compacted() {
        return segments.compacted();
    }

    public void compacted(CompactedSet set) {
        segments = new SegmentList(segments.archived(), all(), set, lost, segments.lacksRecords());
    }

    /**
     * Returns the lowest LSN from which all entries up to the log's {@code nextLsn} can be read in sequence. It is
     * above all merged segments, and equals {@code nextLsn} if the newest segment has been deleted. Must be called on
     * the shard thread.
     */
    public long startLsn(long nextLsn) {
        List<Segment> all = all();
        boolean reachesEnd = !all.isEmpty() && all.get(all.size() - 1).endLsn() >= nextLsn;
        return reachesEnd ? startLsn : nextLsn;
    }

    /** Returns the total size of the segments, including compacted segments. */
    public long sizeBytes() {
        long bytes = 0;
        for (Segment segment : all()) {
            bytes += segment.endPosition();
        }
        return bytes + compacted().sizeBytes();
    }

    /** Releases the files. Must be called on the shard thread. */
    public void close() throws IOException {
        for (Segment segment : all()) {
            segment.close();
        }
        for (CompactedSet.Member member : compacted().members()) {
            member.segment().close();
        }
    }

    /** Records that entries were truncated from a segment that still exists, which invalidates earlier reads. */
    public void onTruncated() {
        truncations.incrementAndGet();
    }

    /** Returns a counter that changes with every truncation. */
    public int truncations() {
        return truncations.get();
    }

    @Override
    public Optional<SegmentIndex> find(int ordinal) throws IOException {
        return segments.find(ordinal);
    }

    @Override
    public int previousBeforeLost(int segment, PartitionKey key) throws IOException {
        return segments.previousBeforeLost(segment, key);
    }

    @Override
    public boolean mayReturn(int segment) {
        return segments.mayReturn(segment);
    }

    /** Returns the last offset that an operator has given up in a partition, or -1. */
    public long lastGivenUp(PartitionKey key) {
        return givenUp.getOrDefault(key, -1L);
    }

    /** Raises the result of {@link #lastGivenUp}. Any thread. */
    public void markGivenUp(PartitionKey key, long lastOffset) {
        givenUp.merge(key, lastOffset, Math::max);
        givenUpChanges.incrementAndGet();
    }

    /** Returns all results of {@link #lastGivenUp}. */
    public Map<PartitionKey, Long> givenUp() {
        return Map.copyOf(givenUp);
    }

    /** Returns a counter that changes with every {@link #markGivenUp}. */
    public int givenUpChanges() {
        return givenUpChanges.get();
    }

    /** Sets the ranges of segments that have lost batches, and {@link SegmentList#lacksRecords}. */
    public void lost(List<SegmentManifest.Lost> ranges, boolean lacksRecords) {
        lost = ranges;
        ranges.stream()
                .filter(range -> range.accepted() && range.first() == range.last())
                .map(range -> segments.get(range.first()))
                .filter(Objects::nonNull)
                .forEach(Segment::onEntriesGivenUp);
        segments = new SegmentList(segments.archived(), all(), compacted(), ranges, lacksRecords);
    }
}
