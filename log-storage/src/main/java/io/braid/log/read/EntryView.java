package io.braid.log.read;

import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.entry.EntryHeader;
import io.braid.log.entry.EntryScanner;
import io.braid.log.index.LsnMarks;
import io.braid.log.segment.CompactedSet;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentFile;
import io.braid.log.segment.SegmentSet;
import io.braid.log.sorted.SegmentManifest;
import io.braid.log.table.PartitionKey;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A snapshot of a log's entries, addressed by LSN. Immutable and thread-safe. */
public final class EntryView {
    private final SegmentSet set;
    private final List<Segment> segments;
    private final CompactedSet compacted;
    private final int truncations;
    private final int logTag;
    private final long startLsn;
    private final long nextLsn;
    private final LogOffsets offsets;
    private final Segment active;
    private final long activeEndPosition;
    private final LsnMarks activeMarks;
    private final RecentBatches recent;
    private final Optional<LostSegments> lost;

    /**
     * Creates a view. Must be called on the shard thread.
     *
     * @param active the active segment, or null if there is none
     * @param countedFrom see {@link io.braid.log.table.LogTables#countedFrom}
     */
    public EntryView(
            SegmentSet set,
            Segment active,
            long nextLsn,
            int logTag,
            long countedFrom,
            RecentBatches recent,
            Optional<LostSegments> lost) {
        this.lost = lost;
        this.recent = recent;
        this.offsets = new LogOffsets(countedFrom);
        this.set = set;
        this.segments = set.list().inLogOrder();
        this.compacted = set.compacted();
        this.truncations = set.truncations();
        this.logTag = logTag;
        this.startLsn = set.startLsn(nextLsn);
        this.nextLsn = nextLsn;
        this.active = active;
        this.activeEndPosition = active == null ? 0 : active.endPosition();
        this.activeMarks = active == null ? LsnMarks.NONE : active.rows().marks();
    }

    /** Returns the lowest LSN from which all entries are readable. */
    public long startLsn() {
        return startLsn;
    }

    /** Returns the exclusive end of the view. */
    public long nextLsn() {
        return nextLsn;
    }

    /**
     * Returns the lowest LSN that may still be stored, including in sorted and compacted segments, or {@link #nextLsn}
     * if the log is empty.
     */
    public long firstLsn() {
        long first = segments.isEmpty() ? nextLsn : segments.get(0).firstLsn();
        for (CompactedSet.Member member : compacted.members()) {
            first = Math.min(first, member.segment().firstLsn());
        }
        if (lost.isPresent()) {
            first = Math.min(first, lost.get().segments().losses().get(0).fromLsn());
        }
        return first;
    }

    /** Returns the segments that may have lost batches at an LSN. */
    Optional<SegmentManifest.Lost> lostAt(long lsn) {
        return lost.isEmpty() ? Optional.empty() : lost.get().at(lsn);
    }

    /** See {@link io.braid.log.segment.SegmentList#lacksRecords}. */
    public boolean lacksRecords() {
        return lost.isPresent() && lost.get().segments().lacksRecords();
    }

    /** See {@link LostSegments#check}. */
    void checkLost(SegmentManifest.Lost ordinals, LogOrderReader.Topics topics) throws IOException {
        lost.orElseThrow().check(ordinals, topics);
    }

    /** Returns the last offset that an operator has given up in each partition. Retention may have passed it. */
    public Map<PartitionKey, Long> givenUp() {
        return set.givenUp();
    }

    CompactedSet compacted() {
        return compacted;
    }

    /** Throws if the set of compacted segments has changed since this view was taken. */
    public void checkNotCompacted() throws SegmentDeletedException {
        compacted.verify();
    }

    /** The visible part of a segment: the entries below {@code endLsn}, which end at {@code endPosition}. */
    record Extent(Segment segment, long endLsn, long endPosition) {}

    /** Returns the mapping between LSNs and log-wide offsets. */
    public LogOffsets offsets() {
        return offsets;
    }

    /** See {@link LogOrderReader#read}. The reader keeps its position between calls. */
    public long read(
            LogOrderReader reader,
            long fromOffset,
            long endOffset,
            int maxBytes,
            LogOrderReader.Topics topics,
            LogOrderReader.Sink sink)
            throws IOException {
        long next = readRecent(fromOffset, endOffset, maxBytes, topics, sink);
        if (next < 0) {
            next = reader.read(this, fromOffset, endOffset, maxBytes, topics, sink);
            if (next >= endOffset) {
                recent.onReached(this, reader.appended(), offsets.lsn(next));
            }
        }
        return next;
    }

    /** Like {@link #read}, but never blocks. Returns -1, and offers no batch, unless {@link RecentBatches} has the range. */
    public long readRecent(
            long fromOffset, long endOffset, int maxBytes, LogOrderReader.Topics topics, LogOrderReader.Sink sink)
            throws IOException {
        long endLsn = Math.min(offsets.lsn(endOffset), nextLsn);
        long lsn = recent.read(
                this, offsets.lsn(fromOffset), new OrderedPass(offsets, fromOffset, endLsn, maxBytes, topics, sink));
        return lsn < 0 ? lsn : Math.max(fromOffset, offsets.of(lsn));
    }

    /** Returns whether partitions may have batches in the older format of {@link LogOffsets}, which a read can miss. May block. */
    public boolean mayHoldUncounted(LogOrderReader.Topics selected) throws IOException {
        if (offsets.countedFrom() == 0) {
            return false;
        }
        for (Segment segment : segments) {
            if (segment.firstLsn() < offsets.countedFrom() && selected.mayBeIn(segment)) {
                return true;
            }
        }
        // A compacted segment's range of LSNs does not cover the batches that have lost theirs.
        for (CompactedSet.Member member : compacted.members()) {
            if (selected.mayBeIn(member.segment())) {
                return true;
            }
        }
        return false;
    }

    /** See {@link LogOrderReader#find}. */
    public Optional<OffsetAndTimestamp> find(
            LogOrderReader reader, long timestampMs, long endOffset, LogOrderReader.Topics topics) throws IOException {
        return reader.find(this, timestampMs, endOffset, topics);
    }

    /** Returns the span that contains an offset, the first span for a lower offset, or empty at the log's end. */
    public Optional<SegmentSpan> spanFrom(long offset) {
        long lsn = Math.max(offsets.lsn(offset), firstLsn());
        if (lsn >= nextLsn) {
            return Optional.empty();
        }
        Extent floor = segments.isEmpty() ? null : extent(segments.get(floor(lsn)));
        boolean afterFloor = floor != null && floor.segment().firstLsn() <= lsn;
        if (afterFloor && lsn < floor.endLsn()) {
            return Optional.of(new SegmentSpan(
                    floor,
                    floor.segment().firstLsn(),
                    floor.endLsn(),
                    compacted,
                    offsets,
                    lostAt(lsn).isPresent()));
        }
        long endLsn = from(lsn).map(next -> next.segment().firstLsn()).orElse(nextLsn);
        return Optional.of(new SegmentSpan(
                null,
                afterFloor ? floor.endLsn() : firstLsn(),
                endLsn,
                compacted,
                offsets,
                lostAt(lsn).isPresent()));
    }

    /** Returns the span that contains the offset before this one; empty at the start of the log. */
    public Optional<SegmentSpan> spanBefore(long offset) {
        return offset <= offsets.of(firstLsn()) ? Optional.empty() : spanFrom(offset - 1);
    }

    /**
     * Returns the intact entries of a range with their padding, and without frames. Omits corrupt and merged entries, and those after an
     * epoch. Returns none if a segment {@linkplain Segment#hasGivenUpEntries has given up entries}. Blocks.
     */
    public ByteBuffer intactEntries(long fromLsn, long toLsn, int lastEpoch, int maxBytes) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (Segment segment : segments) {
            Extent extent = extent(segment);
            if (segment.firstLsn() < toLsn
                    && extent.endLsn() > fromLsn
                    && !segment.isSorted()
                    && !segment.file().isMissing()) {
                copyIntact(extent, fromLsn, toLsn, lastEpoch, maxBytes, out);
                if (segment.hasGivenUpEntries()) {
                    return ByteBuffer.allocate(0);
                }
            }
        }
        checkNotTruncated();
        return ByteBuffer.wrap(out.toByteArray());
    }

    private void copyIntact(
            Extent extent, long fromLsn, long toLsn, int lastEpoch, int maxBytes, ByteArrayOutputStream out)
            throws IOException {
        LsnMarks marks = marks(extent.segment());
        int mark = marks.floorLsn(fromLsn);
        SegmentFile file = extent.segment().retainFile();
        try {
            EntryScanner scanner = EntryScanner.onHeap(file.reader(), logTag, mark < 0 ? 0 : marks.position(mark));
            scanner.bufferEntireEntries();
            while (scanner.search(fromLsn - 1)
                    && scanner.lsn() < toLsn
                    && scanner.endPosition() <= extent.endPosition()
                    && out.size() + scanner.endPosition() - scanner.entryPosition() <= maxBytes) {
                ByteBuffer buffer = scanner.buffer();
                int at = scanner.header();
                if (!EntryHeader.isTruncation(buffer, at) && EntryHeader.leaderEpoch(buffer, at) <= lastEpoch) {
                    byte[] entry = new byte[EntryHeader.paddedLength(buffer, at)];
                    buffer.get(at, entry, 0, scanner.payload() - at + EntryHeader.payloadLength(buffer, at));
                    out.writeBytes(entry);
                }
            }
        } finally {
            file.release();
        }
    }

    /** Returns the segment that holds an entry of this view. */
    Extent find(long lsn) throws IOException {
        return extent(segments.get(floor(lsn)));
    }

    /**
     * Returns the segment that holds an entry, or the next segment if it was deleted. Returns empty if none follows.
     */
    Optional<Extent> from(long lsn) {
        for (int i = segments.isEmpty() ? 0 : floor(lsn); i < segments.size(); i++) {
            Extent extent = extent(segments.get(i));
            if (extent.endLsn() > lsn) {
                return Optional.of(extent);
            }
        }
        return Optional.empty();
    }

    /** Returns the index of the last segment that starts at or before an LSN, or 0 if there is none. */
    private int floor(long lsn) {
        int low = 0;
        int high = segments.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (segments.get(middle).firstLsn() <= lsn) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    Extent extent(Segment found) {
        return found == active
                ? new Extent(found, nextLsn, activeEndPosition)
                : new Extent(found, found.endLsn(), found.endPosition());
    }

    /** Returns a segment's LSN marks. Reads the index file if the segment is sealed. */
    LsnMarks marks(Segment segment) throws IOException {
        if (segment == active) {
            return activeMarks;
        }
        Segment.InMemory rolled = segment.inMemory();
        return rolled != null ? rolled.rows().marks() : segment.index().marks();
    }

    /** Returns the active segment, or null. */
    Segment active() {
        return active;
    }

    int truncations() {
        return truncations;
    }

    int logTag() {
        return logTag;
    }

    /** @throws SegmentDeletedException if entries of this view may have been truncated */
    void checkNotTruncated() throws SegmentDeletedException {
        if (set.truncations() != truncations) {
            throw new SegmentDeletedException("the log was truncated");
        }
    }
}
