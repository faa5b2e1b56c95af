package io.braid.log.index;

import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The index of all batches of one partition, in memory and in index files. Lookups are bounded by {@code fromOffset}
 * (the log start offset) and {@code endOffset} (exclusive): a batch is included if it ends at or after the former and
 * starts before the latter.
 *
 * <p>Immutable and thread-safe; lookups block when they read index files. If segments have been deleted since the index
 * was created, their batches are omitted and the chain starts later.
 */
public class PartitionIndex {
    private final IndexSnapshot segments;
    private final PartitionKey key;
    private final int newestSegment;
    private final int newestRow;

    PartitionIndex(IndexSnapshot segments, PartitionKey key, int newestSegment, int newestRow) {
        this.segments = segments;
        this.key = key;
        this.newestSegment = newestSegment;
        this.newestRow = newestRow;
    }

    PartitionIndex(PartitionIndex other) {
        this(other.segments, other.key, other.newestSegment, other.newestRow);
    }

    /** Returns this index backed by newer index files; see {@link IndexSnapshot#over}. */
    public PartitionIndex over(SegmentIndexes now, int lastInFile) {
        return segments.over(now, lastInFile).of(key, newestSegment, newestRow);
    }

    /** Returns this index for a partition that is known to be compacted below an offset. Never blocks. */
    public PartitionIndex compactedBelow(long offset) {
        return this;
    }

    private PartitionChain chain() {
        return new PartitionChain(segments, key, newestSegment, newestRow);
    }

    /** Returns the ordinal of the last segment that holds a batch of the partition. */
    public int newestSegment() {
        return newestSegment;
    }

    /**
     * Returns the position in {@link #newestSegment} of the batch with this offset, or -1 if the batch is not there or
     * that segment is not indexed in memory. Never blocks.
     */
    public long positionInNewestSegment(long offset) {
        ActiveIndexView view = segments.inMemory(newestSegment).orElse(null);
        int row = view == null ? -1 : view.floor(newestRow, offset);
        return row < 0 ? -1 : view.position(row);
    }

    /**
     * Returns the base offset of the oldest batch indexed in memory, or {@code Long.MAX_VALUE} if there is none. A
     * cursor that starts at or after this offset never blocks.
     */
    public long oldestOffsetInMemory() {
        long oldestOffset = Long.MAX_VALUE;
        int segment = newestSegment;
        int head = newestRow;
        Optional<ActiveIndexView> view = segments.inMemory(segment);
        while (view.isPresent()) {
            int oldest = view.get().oldest(head);
            oldestOffset = view.get().baseOffset(oldest);
            segment = view.get().previousSegment(oldest);
            head = view.get().previousSegmentRow(oldest);
            view = segments.inMemory(segment);
        }
        return oldestOffset;
    }

    /** Returns the batch that contains {@code offset}, or the newest batch before it. */
    public Optional<BatchLocation> floor(long offset) throws IOException {
        Optional<SegmentPart> part = newestFrom(chain(), offset);
        return part.isEmpty() ? Optional.empty() : part.get().floor(offset);
    }

    /** Returns the newest segment that starts at or before {@code offset}. */
    private static Optional<SegmentPart> newestFrom(PartitionChain chain, long offset) throws IOException {
        Optional<SegmentPart> above =
                chain.oldestWhere(part -> part.firstOffset() > offset).next();
        return above.isPresent() ? above.get().previous() : chain.newest();
    }

    /**
     * Returns a cursor whose first {@link BatchCursor#next} moves to the batch that contains {@code offset}, or to the
     * first batch after it.
     */
    public BatchCursor from(long offset) throws IOException {
        return new BatchCursor(chain().oldestWhere(part -> part.lastOffset() >= offset), offset);
    }

    /**
     * Returns the oldest batch with a maximum timestamp of at least {@code timestamp}. The log start offset can be
     * inside a batch; if the matching record precedes it, search again from the end of that batch.
     */
    public Optional<BatchLocation> firstWithTimestamp(long timestamp, long fromOffset, long endOffset)
            throws IOException {
        // The first candidate matches unless its running maximum comes from a batch before fromOffset or in a deleted
        // segment. In that case, check each following segment's own maximum timestamp.
        PartitionChain.PartsForward parts =
                chain().oldestWhere(part -> part.lastOffset() >= fromOffset && reaches(part, timestamp));
        Optional<SegmentPart> part = parts.next();
        while (part.isPresent() && part.get().firstOffset() < endOffset) {
            if (part.get().maxTimestamp() >= timestamp) {
                Optional<BatchLocation> batch = part.get().firstWithTimestamp(timestamp, fromOffset);
                if (batch.isPresent()) {
                    return batch.filter(found -> found.baseOffset() < endOffset);
                }
            }
            part = parts.next();
        }
        return Optional.empty();
    }

    /**
     * Returns whether this or an earlier segment may hold a timestamp of at least {@code timestamp}. In-memory
     * segments, which are the newest, have no running maximum and always qualify.
     */
    private static boolean reaches(SegmentPart part, long timestamp) {
        return !(part instanceof SealedPart sealed) || sealed.runningMaxTimestamp() >= timestamp;
    }

    /** Returns the oldest batch with the highest maximum timestamp. */
    public Optional<BatchLocation> withMaxTimestamp(long fromOffset, long endOffset) throws IOException {
        Optional<SegmentPart> part = newestFrom(chain(), endOffset - 1);
        Optional<BatchLocation> best = Optional.empty();
        long refuted = Long.MAX_VALUE;
        while (part.isPresent() && part.get().lastOffset() >= fromOffset) {
            if (part.get() instanceof SealedPart sealed
                    && sealed.lastOffset() < endOffset
                    && sealed.runningMaxTimestamp() != refuted) {
                // A batch in this or an earlier segment has the running maximum, but it may be before fromOffset.
                long greatest = sealed.runningMaxTimestamp();
                if (best.isPresent() && greatest < best.get().maxTimestamp()) {
                    return best;
                }
                Optional<BatchLocation> found = firstWithTimestamp(greatest, fromOffset, endOffset);
                if (found.isPresent() && found.get().lastOffset() <= sealed.lastOffset()) {
                    return found;
                }
                refuted = greatest;
            }
            best = greater(part.get().withMaxTimestamp(fromOffset, endOffset), best);
            part = part.get().previous();
        }
        return best;
    }

    /** Returns the batch with the higher timestamp, or the older batch on a tie. */
    static Optional<BatchLocation> greater(Optional<BatchLocation> older, Optional<BatchLocation> newer) {
        boolean takeOlder = newer.isEmpty()
                || (older.isPresent()
                        && older.get().maxTimestamp() >= newer.get().maxTimestamp());
        return takeOlder ? older : newer;
    }

    /**
     * Returns the end offset of {@code leaderEpoch}: the base offset of the first batch with a higher epoch. Returns
     * empty if there is none, in which case the epoch ends at the log end offset.
     */
    public OptionalLong endOfEpoch(int leaderEpoch) throws IOException {
        Optional<SegmentPart> part = chain().oldestWhere(newer -> newer.lastLeaderEpoch() > leaderEpoch)
                .next();
        if (part.isEmpty()) {
            return OptionalLong.empty();
        }
        return OptionalLong.of(
                part.get().firstAfterEpoch(leaderEpoch).orElseThrow().baseOffset());
    }

    /** Returns the total size of the batches whose base offset is in {@code [fromOffset, toOffset)}. */
    public long bytesBetween(long fromOffset, long toOffset) throws IOException {
        PartitionChain.PartsForward parts = chain().oldestWhere(part -> part.lastOffset() >= fromOffset);
        long bytes = 0;
        Optional<SegmentPart> part = parts.next();
        while (part.isPresent() && part.get().firstOffset() < toOffset) {
            boolean whole = part.get().firstOffset() >= fromOffset && part.get().lastOffset() < toOffset;
            bytes += whole ? part.get().bytes() : bytesBetween(part.get(), fromOffset, toOffset);
            part = parts.next();
        }
        return bytes;
    }

    private static long bytesBetween(SegmentPart part, long fromOffset, long toOffset) throws IOException {
        BatchCursor batch = new BatchCursor(new PartitionChain.PartsForward(), fromOffset);
        SegmentPart.BatchRun run = part.from(fromOffset);
        long bytes = 0;
        while (run.next(batch) && batch.baseOffset() < toOffset) {
            bytes += batch.baseOffset() >= fromOffset ? batch.sizeBytes() : 0;
        }
        return bytes;
    }

    /**
     * Returns the oldest batch whose {@link BatchCursor#newestMs} is at least {@code cutoffMs}, for time-based
     * retention.
     *
     * <p>Visits each earlier batch in segments that were sealed after the cutoff, because such a batch may lack a
     * timestamp.
     */
    public Optional<BatchLocation> firstNotOlder(long cutoffMs, long fromOffset, long endOffset) throws IOException {
        Optional<BatchLocation> timed = firstWithTimestamp(cutoffMs, fromOffset, endOffset);
        long end = timed.map(BatchLocation::baseOffset).orElse(endOffset);
        if (end <= fromOffset) {
            return timed;
        }
        BatchCursor batch = new BatchCursor(
                chain().oldestWhere(part -> part.lastOffset() >= fromOffset && part.sealedMs() >= cutoffMs),
                fromOffset);
        while (batch.next() && batch.baseOffset() < end) {
            if (batch.newestMs() >= cutoffMs) {
                return Optional.of(batch.batch());
            }
        }
        return timed;
    }

    /**
     * Computes the log start offset for size-based retention. Drops the partition's batches one sealed segment at a
     * time, oldest first, while their total does not exceed {@code excessBytes}. Reads one directory entry per dropped
     * segment, plus one.
     *
     * @param excessBytes the partition's size minus the size to retain
     * @return the new log start offset, or empty if nothing can be dropped
     */
    public OptionalLong startAfterFreeing(long logStartOffset, long excessBytes) throws IOException {
        PartitionChain.PartsForward parts = chain().oldestWhere(part -> part.lastOffset() >= logStartOffset);
        OptionalLong start = OptionalLong.empty();
        long bytes = 0;
        Optional<SegmentPart> part = parts.next();
        while (part.isPresent()
                && part.get() instanceof SealedPart
                && bytes + part.get().bytes() <= excessBytes) {
            bytes += part.get().bytes();
            start = OptionalLong.of(part.get().lastOffset() + 1);
            part = parts.next();
        }
        return start;
    }

    /** Returns the base offset of the oldest batch in this segment or a newer one, or {@code Long.MAX_VALUE}. */
    public long firstOffsetFromSegment(int segment) throws IOException {
        return chain().oldestWhere(part -> !Ordinals.precedes(part.segment(), segment))
                .next()
                .map(SegmentPart::firstOffset)
                .orElse(Long.MAX_VALUE);
    }

    /** Returns the exclusive end offset of the partition's compacted batches, or 0 if it has none. */
    public long compactedEnd() throws IOException {
        return 0;
    }

    public PartitionKey key() {
        return key;
    }
}
