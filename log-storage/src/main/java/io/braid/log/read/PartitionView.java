package io.braid.log.read;

import io.braid.log.disk.CorruptBatchException;
import io.braid.log.disk.IoFunction;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.entry.EntryHeader;
import io.braid.log.entry.EntryRun;
import io.braid.log.index.BatchCursor;
import io.braid.log.index.BatchLocation;
import io.braid.log.index.Ordinals;
import io.braid.log.index.PartitionIndex;
import io.braid.log.remote.NotCachedException;
import io.braid.log.remote.ObjectReader;
import io.braid.log.remote.Urgency;
import io.braid.log.rows.RowCursor;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentFile;
import io.braid.log.segment.SegmentList;
import io.braid.log.segment.SegmentSet;
import io.braid.log.state.WouldBlockException;
import io.braid.log.table.AbortedRanges;
import io.braid.log.table.FillerBatch;
import io.braid.log.table.PartitionKey;
import io.braid.log.table.StreamState;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.FetchedRecords;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * A snapshot of a partition. Immutable and thread-safe. Reads may block on cold data, so use a reader thread unless
 * {@link #hot} is true. Methods throw {@link SegmentDeletedException} if retention has removed the data that the view
 * refers to.
 */
public final class PartitionView implements ReadableRecords {
    /** The maximum number of attempts for a lookup while segments are being rewritten. */
    private static final int MAX_ATTEMPTS = 4;

    /** The number of a producer's most recent batches that Kafka checks for a duplicate. */
    private static final int PRODUCER_BATCHES = 5;

    /** Returned by {@link #findBatch} when it reaches its search limit; the batch may exist. */
    public static final long GAVE_UP = -1;

    /** Lets {@link #withBatch} wait for the disk. */
    public static final int MAY_BLOCK = -1;

    /** The maximum number of batches, from any producer, that {@link #findBatch} examines. */
    private static final int SEARCHED_BATCHES = 100;

    /** The size of a transaction marker. */
    private static final int MARKER_BYTES = 78;

    private final SegmentSet set;
    /** The segments at the time of the index snapshot. */
    private final SegmentList segments;

    private final PartitionIndex index;
    private final long logStartOffset;
    private final long nextOffset;
    private final long copiedEnd;
    private final long sizeBytes;
    private final long firstAbortMarker;
    private final long oldestInMemory;
    private final StreamState stream;

    /**
     * Creates a view.
     *
     * @param segments the segments at the time of the index snapshot
     * @param firstAbortMarker the marker offset of the oldest transaction that the log listed as aborted at that
     *     time, or {@code Long.MAX_VALUE} if there was none
     */
    public PartitionView(
            SegmentSet set,
            SegmentList segments,
            PartitionIndex index,
            long logStartOffset,
            long nextOffset,
            long copiedEnd,
            long sizeBytes,
            long firstAbortMarker,
            StreamState stream) {
        this.stream = stream;
        this.set = set;
        this.segments = segments;
        this.index = index;
        this.logStartOffset = logStartOffset;
        this.nextOffset = nextOffset;
        this.copiedEnd = copiedEnd;
        this.sizeBytes = sizeBytes;
        this.firstAbortMarker = firstAbortMarker;
        this.oldestInMemory = index.oldestOffsetInMemory();
    }

    /** Runs a lookup, and retries it in a newer view if segments are rewritten or deleted concurrently. */
    private <T> T lookup(IoFunction<PartitionView, T> lookup) throws IOException {
        PartitionView view = this;
        for (int i = 1; ; i++) {
            try {
                return lookup.apply(view);
            } catch (SegmentDeletedException | ClosedChannelException e) {
                if (i == MAX_ATTEMPTS) {
                    throw e;
                }
                view = view.refreshed();
            }
        }
    }

    /** Returns the same snapshot of the partition, backed by the current segments. */
    private PartitionView refreshed() {
        SegmentList now = set.list();
        PartitionIndex moved = index.over(now, now.lastSorted());
        return new PartitionView(
                set, now, moved, logStartOffset, nextOffset, copiedEnd, sizeBytes, firstAbortMarker, stream);
    }

    /**
     * Like {@link #lookup}, for results that the caller combines with the aborted transactions listed when this view
     * was taken. Fails if compaction may have removed one of their markers since: without the marker, a consumer would
     * skip the producer's committed batches.
     */
    private <T> T lookupWithSameAborts(IoFunction<PartitionView, T> lookup) throws IOException {
        return lookup(view -> {
            if (view != this && view.index.compactedEnd() > firstAbortMarker) {
                throw new SegmentDeletedException("aborted transactions were compacted after the view was taken");
            }
            return lookup.apply(view);
        });
    }

    @Override
    public long logStartOffset() {
        return logStartOffset;
    }

    @Override
    public long nextOffset() {
        return nextOffset;
    }

    /** Returns the size of the partition's live batches. This is an estimate once the log start offset has advanced. */
    public long sizeBytes() {
        return sizeBytes;
    }

    /**
     * Returns whether an offset is indexed in memory and was written so recently that its data is almost certainly in
     * the page cache.
     */
    @Override
    public boolean hot(long offset) {
        if (offset >= nextOffset || offset < oldestInMemory) {
            return offset >= nextOffset;
        }
        long position = index.positionInNewestSegment(offset);
        Segment newest = position < 0 ? null : segments.get(index.newestSegment());
        return newest != null && !newest.mayBeCold(position);
    }

    /**
     * Reads complete batches, starting with the one that contains {@code offset} or the first after it. Each call reads
     * a limited number of batches and segments, so the result may be smaller than {@code maxBytes}. The result ends before a
     * corrupt batch. Verifying a batch loads it into the page cache, so sending a file range does not block.
     * If no batch has the {@link #lastGivenUp} offset, a filler takes that mark to any log that copies the partition.
     *
     * @param maxBytes the size limit
     * @param atLeastOneBatch whether to return the first batch even if it exceeds {@code maxBytes}
     * @param endOffset the exclusive limit (high watermark); no batch that extends beyond it is returned
     * @return records that the caller must release or pass to a response, or {@link FetchedRecords#EMPTY}
     * @throws SegmentDeletedException if the view is stale; retry with a new view
     * @throws CorruptBatchException if the first batch is corrupt or lost
     * @throws NotCachedException if the first batch is being downloaded
     */
    @Override
    public FetchedRecords read(
            long offset, int maxBytes, boolean atLeastOneBatch, long endOffset, ByteBufAllocator alloc)
            throws IOException {
        long last = lastGivenUp();
        if (last < offset
                || offset < logStartOffset
                || last >= Math.min(endOffset, nextOffset)
                || lookup(view -> view.endOfGap(last)) <= last) {
            return read(offset, maxBytes, atLeastOneBatch, endOffset, false, alloc);
        }
        if (lookup(view -> view.endOfGap(offset)) <= last) {
            return read(offset, maxBytes, atLeastOneBatch, last, false, alloc);
        }
        if (!atLeastOneBatch && maxBytes < FillerBatch.MIN_READABLE_BYTES) {
            return FetchedRecords.EMPTY;
        }
        read(offset, 0, true, endOffset, false, alloc).release(); // Fails if newer damage may have widened the gap.
        ByteBuffer filler =
                FillerBatch.of(FillerBatch.MIN_READABLE_BYTES, last, last, Math.max(0, leaderEpochAt(last)), -1);
        return FetchedRecords.of(List.of(new FetchedRecords.Bytes(Unpooled.wrappedBuffer(filler))));
    }

    private FetchedRecords read(
            long offset,
            int maxBytes,
            boolean atLeastOneBatch,
            long endOffset,
            boolean verifyAll,
            ByteBufAllocator alloc)
            throws IOException {
        long end = Math.min(endOffset, nextOffset);
        if (offset >= end || offset < logStartOffset) {
            return FetchedRecords.EMPTY;
        }
        return lookupWithSameAborts(view -> {
            List<BatchRun> runs = view.collect(offset, maxBytes, atLeastOneBatch, end, view == this);
            if (runs.isEmpty()) {
                return atLeastOneBatch && (view.segments.hasAcceptedLoss() || view.wasGivenUp(offset))
                        ? view.emptyBatchFor(offset, end)
                        : FetchedRecords.EMPTY;
            }
            if (runs.get(0).baseOffset() > offset && mayHaveLostItsStart()) {
                throw new SegmentDeletedException("retention deleted offset " + offset + " after the view was taken");
            }

            if (view.segments.mayReadArchive()) {
                runs = new ArchivedPartition(view.segments, view.index).available(runs, logStartOffset);
            }
            return runs.size() == 1 ? view.read(runs.get(0), verifyAll, alloc) : view.read(runs, verifyAll, alloc);
        });
    }

    /**
     * Locates the batches from an offset on, and fails if they should contain that offset but do not.
     *
     * @param original whether this view has the segments from the time of its log start offset
     */
    private List<BatchRun> collect(long offset, int maxBytes, boolean atLeastOne, long end, boolean original)
            throws IOException {
        boolean incomplete = segments.compacted().isIncomplete();
        long denseFrom = Math.max(copiedEnd, incomplete || offset >= oldestInMemory ? 0 : index.compactedEnd());
        boolean lacksRecords = segments.lacksRecords() && offset < oldestInMemory;
        List<BatchRun> runs =
                BatchRun.collect(index.from(offset), maxBytes, atLeastOne, end, lacksRecords ? 0 : denseFrom);
        boolean found = runs.isEmpty() ? !atLeastOne : runs.get(0).baseOffset() <= offset;
        if (!found && offset >= logStartOffset && !segments.losses().isEmpty()) {
            if (lacksRecords && losses().explains(offset, false)) {
                failAtGap(offset, original);
            } else if (losses().explains(offset, true)) {
                return runs;
            }
        }
        if (!found && offset >= Math.max(denseFrom, logStartOffset) && offset < nextOffset) {
            checkGap(offset, incomplete, original);
        }
        return runs;
    }

    /** Fails if no batch has an offset, although neither compaction, a copy, a move nor a partial restore explains that. */
    private void checkGap(long offset, boolean incomplete, boolean original) throws IOException {
        long gapEnd = endOfGap(offset);
        if (gapEnd <= offset
                || wasGivenUp(offset)
                || (index.key().partition() >= PartitionKey.FIRST_MOVED && !isDamaged()) // The source may be compacted.
                || mayBeSalvaged(offset, gapEnd)
                || (!incomplete && offset < index.compactedEnd())) {
            return;
        }
        failAtGap(offset, original);
    }

    /** Returns whether the gap at an offset starts among given-up records, and no newer damage can explain it. */
    private boolean wasGivenUp(long offset) throws IOException {
        long last = set.lastGivenUp(index.key());
        return last >= 0
                && !isDamaged()
                && index.floor(offset).map(before -> before.lastOffset() + 1).orElse(logStartOffset) <= last;
    }

    private boolean isDamaged() {
        return segments.lacksRecords()
                || segments.compacted().isIncomplete()
                || segments.all().stream().anyMatch(Segment::hasHoles);
    }

    /** Returns the base offset of the batch at or after an offset, or else the end of the partition. */
    private long endOfGap(long offset) throws IOException {
        BatchCursor next = index.from(offset);
        return next.next() ? next.baseOffset() : nextOffset;
    }

    private void failAtGap(long offset, boolean original) throws IOException {
        long gapEnd = endOfGap(offset);
        if (gapEnd <= offset) {
            return;
        }
        if (!original || segments.inLogOrder().stream().anyMatch(Segment::isDropped)) {
            throw new SegmentDeletedException("offset " + offset + " may have been deleted after the view was taken");
        }
        throw new MissingOffsets(index.key(), offset, gapEnd - 1).failure();
    }

    /**
     * Returns whether a gap starts in the archive, where a partial restore has reported and accepted it. A gap that ends after the
     * archive may also be due to a loss in the replica's own segments.
     */
    private boolean mayBeSalvaged(long offset, long gapEnd) throws IOException {
        boolean endsInArchive = index.floor(gapEnd)
                .filter(after -> after.baseOffset() == gapEnd && Ordinals.isArchived(after.segment()))
                .isPresent();
        if (!endsInArchive
                && (!segments.losses().isEmpty() || segments.all().stream().anyMatch(Segment::hasHoles))) {
            return false;
        }
        return (segments.archived().lastReplaced() > 0
                        || !segments.archived().segments().isEmpty())
                && index.floor(offset)
                        .map(before -> Ordinals.isArchived(before.segment()))
                        .orElse(true);
    }

    /** Returns a batch without records that takes readers past a gap at the end of their range, if there is such a gap. */
    private FetchedRecords emptyBatchFor(long offset, long end) throws IOException {
        long gapEnd = Math.min(Math.min(end, endOfGap(offset)), offset + Integer.MAX_VALUE);
        if (gapEnd <= offset) {
            return FetchedRecords.EMPTY;
        }
        ByteBuffer batch = ByteBuffer.allocate(BatchHeader.SIZE);
        int epoch = index.floor(offset).map(BatchLocation::leaderEpoch).orElse(-1);
        BatchHeader.write(batch, 0, BatchHeader.SIZE, offset, epoch, gapEnd - 1, -1, -1, 0);
        return FetchedRecords.of(List.of(new FetchedRecords.Bytes(Unpooled.wrappedBuffer(batch))));
    }

    /** Like {@link #compactedEnd()}, but without {@code mayBlock} it throws instead of reading a page that may be cold. */
    public long compactedEnd(long nowNs, boolean mayBlock) throws IOException {
        return RowCursor.tracked(nowNs, mayBlock, this::compactedEnd);
    }

    /** Returns whether {@link #missing} may be non-empty and may block. */
    public boolean mayLackRecords() {
        return segments.lacksRecords();
    }

    /**
     * Returns the offset from which the partition has certainly lost no record, or {@link Long#MAX_VALUE} if there is none. Lost
     * batches of a compacted segment also lower {@link #compactedEnd()}.
     */
    public long intactFrom() {
        return mayLackRecords()
                        || segments.hasAcceptedLoss()
                        || segments.compacted().isIncomplete()
                ? Long.MAX_VALUE
                : lastGivenUp() + 1;
    }

    /** Returns the ranges at which reads fail because their segments are lost, in ascending order. */
    public List<MissingOffsets> missing() throws IOException {
        return mayLackRecords() ? lookup(view -> view.losses().missing()) : List.of();
    }

    @Override
    public long lastGivenUp() {
        long last = set.lastGivenUp(index.key());
        return last < logStartOffset ? -1 : last;
    }

    private PartitionLosses losses() {
        return new PartitionLosses(segments, index, logStartOffset, nextOffset);
    }

    /** Like {@link #read}, but returns at least one batch, in a buffer on the heap. */
    public ByteBuffer readCopy(long offset, int maxBytes, long endOffset) throws IOException {
        return EntryRun.takeBytes(read(offset, maxBytes, true, endOffset, true, PooledByteBufAllocator.DEFAULT));
    }

    /** Returns a verified copy of the stored batch with a base offset, even if it is below the log start offset. Blocks. */
    public Optional<ByteBuffer> batchAt(long baseOffset) throws IOException {
        return lookup(view -> {
            BatchCursor cursor = view.index.from(baseOffset);
            if (!cursor.next() || cursor.baseOffset() != baseOffset) {
                return Optional.empty();
            }
            BatchLocation at = cursor.batch();
            return Optional.of(view.withFile(at.segment(), (segment, file) -> BatchRun.copyOf(file, at)));
        });
    }

    /** Receives the result of {@link #withBatch}, possibly more than once. */
    public interface BatchUse<T> {
        /** Receives a verified batch, from index 0 to the limit of a buffer that is valid only during the call. */
        T onBatch(ByteBuffer batch) throws IOException;

        /** Reports that no batch has the offset, or any later one below {@code nextOffset}. */
        T onGap(long nextOffset);
    }

    /**
     * Reads the batch that contains an offset, without a copy if it is in memory.
     *
     * @param stableOffset the last stable offset of the snapshot. If compaction has passed it since, a later record may
     *     have replaced this one, and the view is stale
     * @param maxInlineBytes the size of the largest batch that a thread may read if it must not block, or {@link
     *     #MAY_BLOCK}
     * @param nowNs a monotonic time
     * @throws WouldBlockException if the batch is larger, or may not be in memory
     */
    public <T> T withBatch(long offset, long stableOffset, int maxInlineBytes, long nowNs, BatchUse<T> use)
            throws IOException {
        boolean mayBlock = maxInlineBytes == MAY_BLOCK;
        return lookup(view -> {
            if (view != this && !mayBlock) {
                throw new WouldBlockException();
            }
            if (view != this && view.index.compactedEnd() > Math.min(firstAbortMarker, stableOffset)) {
                throw new SegmentDeletedException("the partition was compacted after the view was taken");
            }
            List<BatchRun> runs =
                    RowCursor.tracked(nowNs, mayBlock, () -> view.collect(offset, 0, true, nextOffset, view == this));
            if (runs.isEmpty() || runs.get(0).baseOffset() > offset) {
                return use.onGap(runs.isEmpty() ? nextOffset : runs.get(0).baseOffset());
            }
            if (mayBlock && view.segments.mayReadArchive()) {
                runs = new ArchivedPartition(view.segments, view.index).available(runs, logStartOffset);
            }
            BatchRun run = runs.get(0);
            return view.withFile(run.segment(), (segment, file) -> {
                boolean mayBeCold = segment.mayBeCold(run.position());
                int size = (int) (run.end() - run.position());
                boolean mayWait = !mayBlock && mayBeCold && !(file.isMapped() && file.resident(run.position(), size));
                if (mayWait || (!mayBlock && size > maxInlineBytes)) {
                    throw new WouldBlockException();
                }
                return run.withOnlyBatch(file, mayBeCold, use);
            });
        });
    }

    /**
     * Starts to load the batch at an offset from the disk or the object store, and returns false if that is unnecessary or
     * impossible. Blocks on index files.
     */
    public boolean prefetch(long offset) throws IOException {
        return lookup(view -> {
            BatchCursor batch = view.index.from(offset);
            if (!batch.next() || batch.baseOffset() > offset) {
                return false;
            }
            long start = batch.position();
            int size = batch.sizeBytes();
            return view.withFile(batch.segment(), (segment, file) -> {
                ObjectReader archived = ArchivedPartition.reader(segment);
                if (archived != null) {
                    return archived.isAbsent(start, start + size)
                            && archived.prefetch(start, start + size, Urgency.SOON);
                }
                boolean cold =
                        segment.mayBeCold(start) && file.mapping().covers(start, size) && !file.resident(start, size);
                if (cold) {

                    file.mapping().willNeed(start, size);
                }
                return cold;
            });
        });
    }

    private FetchedRecords read(BatchRun run, boolean verifyAll, ByteBufAllocator alloc) throws IOException {
        return withFile(
                run.segment(), (segment, file) -> run.read(file, segment.mayBeCold(run.position()), verifyAll, alloc));
    }

    /** Reads runs until one fails. Only a failure of the first is thrown; the next read starts with any other. */
    private FetchedRecords read(List<BatchRun> runs, boolean verifyAll, ByteBufAllocator alloc) throws IOException {
        List<FetchedRecords.Part> parts = new ArrayList<>();
        try {
            for (BatchRun run : runs) {
                parts.addAll(read(run, verifyAll, alloc).parts());
                if (run.isCutShort()) {
                    break;
                }
            }
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            if (parts.isEmpty()) {
                throw e;
            }
        }
        return FetchedRecords.of(parts);
    }

    /**
     * Returns whether a gap in the offsets must have been caused by an advance of the log start offset. The reader then
     * needs a new view to learn that offset.
     */
    private boolean mayHaveLostItsStart() {
        return set.compacted().isEmpty() && segments.inLogOrder().stream().anyMatch(Segment::isDropped);
    }

    /**
     * Returns whether the complete batches from {@code offset} to {@code endOffset} exceed {@code sizeBytes}. May
     * block.
     */
    @Override
    public boolean hasMoreThan(long sizeBytes, long offset, long endOffset) throws IOException {
        return lookup(view -> {
            BatchCursor cursor = view.index.from(offset);
            long bytes = 0;
            while (bytes <= sizeBytes && cursor.next() && cursor.lastOffset() < endOffset) {
                bytes += cursor.sizeBytes();
            }
            return bytes > sizeBytes;
        });
    }

    /**
     * Returns the end offset of the first {@code sizeBytes} of complete batches, starting with the batch at
     * {@code offset}. May block.
     */
    @Override
    public long endOffsetOf(long sizeBytes, long offset) throws IOException {
        return lookupWithSameAborts(view -> {
            BatchCursor cursor = view.index.from(offset);
            long end = offset;
            for (long bytes = 0; bytes < sizeBytes && cursor.next(); bytes += cursor.sizeBytes()) {
                end = cursor.lastOffset() + 1;
            }
            return end;
        });
    }

    /** Returns the first record below {@code endOffset} with a timestamp of at least {@code timestampMs}. May block. */
    @Override
    public Optional<OffsetAndTimestamp> offsetForTimestamp(long timestampMs, long endOffset) throws IOException {
        return lookup(view -> view.offsetForTimestampHere(timestampMs, endOffset));
    }

    private Optional<OffsetAndTimestamp> offsetForTimestampHere(long timestampMs, long endOffset) throws IOException {
        long end = Math.min(endOffset, nextOffset);
        long from = logStartOffset;
        while (from < end) {
            Optional<BatchLocation> batch = index.firstWithTimestamp(timestampMs, from, end);
            if (batch.isEmpty()) {
                return Optional.empty();
            }
            Optional<OffsetAndTimestamp> record = firstAtOrAfter(batch.get(), timestampMs, from, end);
            if (record.isPresent()) {
                return record;
            }
            from = batch.get().lastOffset() + 1;
        }
        return Optional.empty();
    }

    /** Returns the first record below {@code endOffset} with the partition's highest timestamp. May block. */
    @Override
    public Optional<OffsetAndTimestamp> maxTimestamp(long endOffset) throws IOException {
        return lookup(view -> view.maxTimestampHere(endOffset));
    }

    private Optional<OffsetAndTimestamp> maxTimestampHere(long endOffset) throws IOException {
        long end = Math.min(endOffset, nextOffset);
        Optional<OffsetAndTimestamp> best = Optional.empty();
        // The index has only an upper bound for a batch that has lost records, so its neighbors may have the maximum.
        ArrayDeque<long[]> ranges = new ArrayDeque<>();
        ranges.push(new long[] {logStartOffset, end});
        while (!ranges.isEmpty()) {
            long[] range = ranges.pop();
            BatchLocation at = range[0] < range[1]
                    ? index.withMaxTimestamp(range[0], range[1]).orElse(null)
                    : null;
            if (at == null
                    || (best.isPresent() && at.maxTimestamp() < best.get().timestampMs())) {
                continue;
            }
            Optional<OffsetAndTimestamp> found = withFile(
                    at.segment(),
                    (segment, file) ->
                            RecordSearch.withMaxTimestamp(BatchRun.readBatch(file, at), logStartOffset, end));
            best = Stream.concat(best.stream(), found.stream())
                    .max(Comparator.comparingLong(OffsetAndTimestamp::timestampMs)
                            .thenComparingLong(record -> -record.offset()));
            if (found.isEmpty() || found.get().timestampMs() < at.maxTimestamp()) {
                ranges.push(new long[] {range[0], at.baseOffset()});
                ranges.push(new long[] {at.lastOffset() + 1, range[1]});
            }
        }
        return best;
    }

    /**
     * Returns the end of {@code leaderEpoch}: the base offset of the first batch with a higher epoch, or else the log
     * end offset. The returned epoch is that of the preceding batch, or the requested epoch if there is none. May
     * block.
     */
    @Override
    public EpochEnd endOfEpoch(int leaderEpoch) throws IOException {
        return lookup(view -> view.endOfEpochHere(leaderEpoch));
    }

    private EpochEnd endOfEpochHere(int leaderEpoch) throws IOException {
        long end = index.endOfEpoch(leaderEpoch).orElse(nextOffset);
        Optional<BatchLocation> last = end > 0 ? index.floor(end - 1) : Optional.empty();
        return new EpochEnd(last.map(BatchLocation::leaderEpoch).orElse(leaderEpoch), Math.max(end, logStartOffset));
    }

    /**
     * Returns the leader epoch of the batch that contains {@code offset} or of the last batch before it, or -1 if there
     * is none.
     */
    @Override
    public int leaderEpochAt(long offset) throws IOException {
        return lookup(
                view -> view.index.floor(offset).map(BatchLocation::leaderEpoch).orElse(-1));
    }

    /**
     * Returns the LSN of the batch that contains {@code offset} or of the first batch after it, or empty if there is
     * none. For a segment sorted by release 83ae5b0, returns the segment's first LSN. May block.
     */
    public OptionalLong lsnOf(long offset) throws IOException {
        return lookup(view -> view.lsnOfHere(offset));
    }

    /**
     * Returns the last batch below an offset that is neither a transaction marker nor aborted. May block, but downloads
     * nothing: the index does not identify markers or producers, so every archived batch with a record qualifies.
     */
    public Optional<BatchLocation> lastRecordsBelow(long offset, AbortedRanges aborted) throws IOException {
        Optional<BatchLocation> batch = index.floor(offset - 1);
        for (int i = 0; batch.isPresent() && batch.get().lastOffset() >= logStartOffset; i++) {
            if (i == SEARCHED_BATCHES || hasRecords(batch.get(), aborted)) {
                return batch;
            }
            batch = batch.get().baseOffset() > logStartOffset
                    ? index.floor(batch.get().baseOffset() - 1)
                    : Optional.empty();
        }
        return Optional.empty();
    }

    private boolean hasRecords(BatchLocation at, AbortedRanges aborted) throws IOException {
        boolean mayBeMarker = at.sizeBytes() == MARKER_BYTES
                || at.baseOffset() == stream.closedAt()
                || (at.baseOffset() == 0 && stream.isInitialized());
        if (at.sizeBytes() == BatchHeader.SIZE || (!mayBeMarker && aborted.isEmpty())) {
            return at.sizeBytes() > BatchHeader.SIZE;
        }
        return withFile(at.segment(), (segment, file) -> {
            if (ArchivedPartition.reader(segment) != null) {
                return true;
            }
            ByteBuffer header = BatchRun.header(file, at);
            return !BatchHeader.isControl(header, 0)
                    && !aborted.contains(BatchHeader.producerId(header, 0), at.baseOffset());
        });
    }

    /** Returns the offset after the last batch that a mirror link has copied, or 0. */
    public long copiedEnd() {
        return copiedEnd;
    }

    /** Returns the batch with which a mirror link starts at the log start offset; see {@link StreamState#forLink}. */
    public Optional<ByteBuffer> streamCarrier(long startOffset) {
        return stream.isNone() || startOffset <= 0
                ? Optional.empty()
                : Optional.of(stream.forLink(startOffset, nextOffset).carriedBelow(startOffset));
    }

    /** Returns the offset below which compaction has removed all aborted records. May block. */
    public long compactedEnd() throws IOException {
        return lookupWithSameAborts(view -> view.index.compactedEnd());
    }

    /** Returns the offset from which this replica has all batches on its disk. May block. */
    public long localStartOffset() throws IOException {
        return lookup(view -> new ArchivedPartition(view.segments, view.index).localStartOffset(logStartOffset));
    }

    /** Returns the offset after the last batch below an LSN, or the log start offset if there is none. May block. */
    public long endOffsetBelow(long lsn) throws IOException {
        return searchLsn(lsn, logStartOffset);
    }

    /**
     * Returns an offset from which a consumer reads exactly the batches at or above an LSN. May block, but reads no older
     * segment while those batches are indexed in memory.
     */
    public long startOffsetAt(long lsn) throws IOException {
        List<Segment> all = segments.inLogOrder();
        int lastSealed = all.size() - 1;
        while (lastSealed >= 0 && !all.get(lastSealed).isSealed()) {
            lastSealed--;
        }
        boolean inMemory = lastSealed < 0 || all.get(lastSealed).endLsn() <= lsn;
        // The batches of a sorted segment may all report its first LSN.
        // Reading too many is better than skipping some.
        long fromLsn = lsn;
        for (int i = 0; !inMemory && i <= lastSealed; i++) {
            if (all.get(i).isSorted() && all.get(i).endLsn() > lsn) {
                fromLsn = Math.min(fromLsn, all.get(i).firstLsn());
            }
        }
        return searchLsn(fromLsn, Math.max(logStartOffset, inMemory ? Math.min(oldestInMemory, nextOffset) : 0));
    }

    private long searchLsn(long lsn, long fromOffset) throws IOException {
        long low = fromOffset;
        long high = nextOffset;
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (lsnOf(middle).orElse(lsn) < lsn) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private OptionalLong lsnOfHere(long offset) throws IOException {
        BatchCursor cursor = index.from(offset);
        if (!cursor.next()) {
            return OptionalLong.empty();
        }
        long known = cursor.lsn();
        BatchLocation at = cursor.batch();
        return OptionalLong.of(
                known >= 0
                        ? known
                        : withFile(
                                at.segment(),
                                (segment, file) -> segment.isSorted() ? segment.firstLsn() : entryLsn(file, at)));
    }

    /** Reads a batch's LSN from its entry header. */
    private static long entryLsn(SegmentFile file, BatchLocation at) throws IOException {
        ByteBuffer entry = ByteBuffer.allocate(EntryHeader.SIZE + BatchHeader.CRC_COVERED_FROM);
        file.readFully(entry, at.position() - EntryHeader.SIZE);
        entry.clear();
        if (EntryHeader.crcCoverage(entry, 0) != entry.limit() || !EntryHeader.verifyCrc(entry, 0, new CRC32C())) {
            throw file.corrupt(file.path().getFileName() + ": no valid entry header before the batch at position "
                    + at.position());
        }
        return EntryHeader.lsn(entry, 0);
    }

    /**
     * Returns the highest timestamp of the batch that ends at {@code lastOffset}, or empty if it was deleted. May
     * block.
     */
    public OptionalLong timestampOfBatch(long lastOffset) throws IOException {
        Optional<BatchLocation> batch = lookup(view -> view.index.floor(lastOffset));
        return batch.isPresent() && batch.get().lastOffset() == lastOffset
                ? OptionalLong.of(batch.get().maxTimestamp())
                : OptionalLong.empty();
    }

    /**
     * Finds the base offset of a producer's batch with these sequence numbers. The search walks the index backward
     * from the producer's newest batch and examines at most {@value #SEARCHED_BATCHES} batches, including those of
     * other producers.
     *
     * <p>Unlike Kafka, it goes beyond the producer's last {@value #PRODUCER_BATCHES} batches. A producer keeps writing to
     * a new leader while the old one has not responded, and would otherwise retry the older batch until it times out.
     *
     * @param copiedEnd the offset at which the search stops, because batches below it have another cluster's producers
     * @param newestOffset the last offset of the producer's newest batch
     * @return the base offset, empty if there is no such batch, or {@link #GAVE_UP} if the search reached its
     *     limit or passed removed records
     */
    public OptionalLong findBatch(
            long producerId, short epoch, int baseSequence, int lastSequence, long copiedEnd, long newestOffset)
            throws IOException {
        return lookup(
                view -> view.findBatchHere(producerId, epoch, baseSequence, lastSequence, copiedEnd, newestOffset));
    }

    private OptionalLong findBatchHere(
            long producerId, short epoch, int baseSequence, int lastSequence, long copiedEnd, long newestOffset)
            throws IOException {
        long from = Math.max(logStartOffset, copiedEnd);
        long before = Math.min(nextOffset, newestOffset + 1);
        int own = 0;
        boolean compacted = false;
        for (int i = 0; before > from; i++) {
            if (i == SEARCHED_BATCHES) {
                return OptionalLong.of(GAVE_UP);
            }
            Optional<BatchLocation> batch = index.floor(before - 1);
            // Compaction leaves a gap in the offsets, which may have held the batch.
            compacted |= batch.isEmpty() || batch.get().lastOffset() < before - 1;
            if (batch.isEmpty()) {
                break;
            }
            BatchLocation at = batch.get();
            ByteBuffer header = withFile(at.segment(), (segment, file) -> BatchRun.header(file, at));
            before = at.baseOffset();
            if (RecordSearch.isFrom(header, producerId, epoch)) {
                if (BatchHeader.baseSequence(header, 0) == baseSequence
                        && BatchHeader.lastSequence(header, 0) == lastSequence) {
                    return OptionalLong.of(at.baseOffset());
                }
                if (++own >= PRODUCER_BATCHES) {
                    // Each sequence number in between has an offset. Sequence numbers wrap around at 2^31.
                    int between = (BatchHeader.baseSequence(header, 0) - lastSequence - 1) & Integer.MAX_VALUE;
                    before -= between;
                }
            }
        }
        return compacted || logStartOffset > copiedEnd ? OptionalLong.of(GAVE_UP) : OptionalLong.empty();
    }

    private Optional<OffsetAndTimestamp> firstAtOrAfter(BatchLocation at, long timestampMs, long from, long end)
            throws IOException {
        return withFile(
                at.segment(),
                (segment, file) -> RecordSearch.firstAtOrAfter(BatchRun.readBatch(file, at), timestampMs, from, end));
    }

    /** An operation on a retained segment file. */
    private interface FileUse<T> {
        T apply(Segment segment, SegmentFile file) throws IOException;
    }

    private <T> T withFile(int ordinal, FileUse<T> use) throws IOException {
        Segment segment = segments.get(ordinal);
        if (segment == null) {
            throw new SegmentDeletedException("segment " + ordinal + " was deleted");
        }
        SegmentFile file = segment.retainFile();
        try {
            return use.apply(segment, file);
        } catch (CorruptBatchException e) {
            throw widen(e, segment);
        } finally {
            file.release();
        }
    }

    /** If a file ends before a batch, it also lacks the partition's later batches. */
    private CorruptBatchException widen(CorruptBatchException corrupt, Segment segment) throws IOException {
        SegmentFile file = segment.file();
        if (corrupt.firstOffset() < 0 || segment.isCompacted() || segment.isArchived()) {
            return corrupt;
        }
        long size = file.isMissing() ? 0 : file.reader().size();
        if (index.floor(corrupt.firstOffset())
                .filter(at -> at.position() + at.sizeBytes() > size)
                .isEmpty()) {
            return corrupt;
        }
        long end = Math.min(nextOffset, index.firstOffsetFromSegment(segment.lastOrdinal() + 1));
        String reason = file.path().getFileName() + (file.isMissing() ? " is missing" : " ends at position " + size);
        return new CorruptBatchException(corrupt.firstOffset(), end - 1, reason);
    }
}
