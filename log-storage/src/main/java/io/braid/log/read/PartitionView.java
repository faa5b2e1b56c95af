package io.braid.log.read;

import io.braid.log.disk.CorruptBatchException;
import io.braid.log.disk.SegmentGoneException;
import io.braid.log.entry.EntryHeader;
import io.braid.log.index.BatchCursor;
import io.braid.log.index.BatchLocation;
import io.braid.log.index.PartitionIndex;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentFile;
import io.braid.log.segment.SegmentList;
import io.braid.log.segment.SegmentSet;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.FetchedRecords;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.zip.CRC32C;

/**
 * A partition as it was at one moment. Immutable; usable from any thread. File access may block when the data is cold:
 * use reader threads unless {@link #hot}. Throws {@link SegmentGoneException} when retention removed what it points to.
 */
public final class PartitionView implements ReadableRecords {
    /** Attempts at a lookup while segments are being rewritten, before it gives up. */
    private static final int LOOKS = 4;

    /** Batches of one producer that a repeated one may be among. */
    private static final int PRODUCER_BATCHES = 5;

    /** What {@link #findBatch} says when it gave up: the batch may be there. */
    public static final long GAVE_UP = -1;

    /** Batches of a partition that are looked at for it, with those of other producers. */
    private static final int SEARCHED_BATCHES = 100;

    private final SegmentSet set;
    /** What the index was taken over. */
    private final SegmentList segments;

    private final PartitionIndex index;
    private final long logStartOffset;
    private final long nextOffset;
    private final long sizeBytes;
    private final long firstAbortMarker;
    private final long oldestInMemory;

    /**
     * @param segments as of the moment when the index was taken
     * @param firstAbortMarker the marker offset of the oldest transaction that the log listed as aborted at that moment;
     *     Long.MAX_VALUE if there was none
     */
    public PartitionView(
            SegmentSet set,
            SegmentList segments,
            PartitionIndex index,
            long logStartOffset,
            long nextOffset,
            long sizeBytes,
            long firstAbortMarker) {
        this.set = set;
        this.segments = segments;
        this.index = index;
        this.logStartOffset = logStartOffset;
        this.nextOffset = nextOffset;
        this.sizeBytes = sizeBytes;
        this.firstAbortMarker = firstAbortMarker;
        this.oldestInMemory = index.oldestOffsetInMemory();
    }

    /** A lookup in a view, repeated when segments are rewritten or deleted meanwhile. */
    private interface Look<T> {
        T at(PartitionView view) throws IOException;
    }

    private <T> T look(Look<T> look) throws IOException {
        PartitionView view = this;
        for (int i = 1; ; i++) {
            try {
                return look.at(view);
            } catch (SegmentGoneException | ClosedChannelException e) {
                if (i == LOOKS) {
                    throw e;
                }
                view = view.now();
            }
        }
    }

    /** The same moment of the partition, over the segments as they are by now. */
    private PartitionView now() {
        SegmentList now = set.list();
        PartitionIndex moved = index.over(now, now.lastSorted());
        return new PartitionView(set, now, moved, logStartOffset, nextOffset, sizeBytes, firstAbortMarker);
    }

    /**
     * Like {@link #look}, for results that are combined with the aborted transactions of this view's moment. Fails if compaction
     * has since passed one of their markers: without the marker, a consumer would skip the producer's committed batches.
     */
    private <T> T lookWithSameAborts(Look<T> look) throws IOException {
        return look(view -> {
            if (view != this && view.index.compactedEnd() > firstAbortMarker) {
                throw new SegmentGoneException("aborted transactions were compacted after the view was taken");
            }
            return look.at(view);
        });
    }

    /** First offset that may be read. */
    @Override
    public long logStartOffset() {
        return logStartOffset;
    }

    /** Offset that the next record gets. */
    @Override
    public long nextOffset() {
        return nextOffset;
    }

    /** Bytes of the partition's live batches; an estimate after its log start has moved. */
    public long sizeBytes() {
        return sizeBytes;
    }

    /** Whether an offset is in a segment whose index is in memory, and was written so lately that its data almost surely is. */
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
     * Reads whole batches, the first of which contains {@code offset} or is the first after it. At most one segment is read
     * a call, so an answer may be short of {@code maxBytes}. Bytes that had to come from the disk are checked against their
     * CRC and are in memory afterwards, so that sending a file range does not block.
     *
     * @param maxBytes bytes wanted at most
     * @param atLeastOneBatch returns the first batch even when it is larger than {@code maxBytes}
     * @param endOffset exclusive limit (high watermark): no batch that reaches beyond is returned
     * @return owned by the caller, who releases it or hands it to a reply; {@link FetchedRecords#EMPTY} when there is
     *     nothing
     * @throws SegmentGoneException take a new view and retry
     * @throws CorruptBatchException the disk has damaged the batch
     */
    @Override
    public FetchedRecords read(
            long offset, int maxBytes, boolean atLeastOneBatch, long endOffset, ByteBufAllocator alloc)
            throws IOException {
        long end = Math.min(endOffset, nextOffset);
        if (offset >= end || offset < logStartOffset) {
            return FetchedRecords.EMPTY;
        }
        return lookWithSameAborts(view -> {
            BatchRun run = BatchRun.collect(view.index.from(offset), maxBytes, atLeastOneBatch, end);
            if (run.isEmpty()) {
                return FetchedRecords.EMPTY;
            }
            if (run.baseOffset() > offset && mayHaveLostItsStart()) {
                throw new SegmentGoneException("retention deleted offset " + offset + " after the view was taken");
            }
            return view.withFile(
                    run.segment(), (segment, file) -> run.read(file, segment.mayBeCold(run.position()), alloc));
        });
    }

    /** Whether a gap in the offsets can only mean that the log start has moved. The reader then needs a new view to be told so. */
    private boolean mayHaveLostItsStart() {
        return set.compacted().isEmpty() && segments.all().stream().anyMatch(Segment::isDropped);
    }

    /** Whether the whole batches from {@code offset} on, below {@code endOffset}, have more than so many bytes. May block. */
    @Override
    public boolean hasMoreThan(long sizeBytes, long offset, long endOffset) throws IOException {
        return look(view -> {
            BatchCursor cursor = view.index.from(offset);
            long bytes = 0;
            while (bytes <= sizeBytes && cursor.next() && cursor.lastOffset() < endOffset) {
                bytes += cursor.sizeBytes();
            }
            return bytes > sizeBytes;
        });
    }

    /** Where so many bytes of whole batches end that begin with the one at {@code offset}. May block. */
    @Override
    public long endOffsetOf(long sizeBytes, long offset) throws IOException {
        return lookWithSameAborts(view -> {
            BatchCursor cursor = view.index.from(offset);
            long end = offset;
            for (long bytes = 0; bytes < sizeBytes && cursor.next(); bytes += cursor.sizeBytes()) {
                end = cursor.lastOffset() + 1;
            }
            return end;
        });
    }

    /** First record with a timestamp of at least {@code timestampMs}, below {@code endOffset}. May block. */
    @Override
    public Optional<OffsetAndTimestamp> offsetForTimestamp(long timestampMs, long endOffset) throws IOException {
        return look(view -> view.offsetForTimestampHere(timestampMs, endOffset));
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

    /** The first record with the partition's largest timestamp, below {@code endOffset}. May block. */
    @Override
    public Optional<OffsetAndTimestamp> maxTimestamp(long endOffset) throws IOException {
        return look(view -> view.maxTimestampHere(endOffset));
    }

    private Optional<OffsetAndTimestamp> maxTimestampHere(long endOffset) throws IOException {
        long end = Math.min(endOffset, nextOffset);
        Optional<BatchLocation> batch = index.withMaxTimestamp(logStartOffset, end);
        if (batch.isEmpty()) {
            return Optional.empty();
        }
        return firstAtOrAfter(batch.get(), batch.get().maxTimestamp(), logStartOffset, end);
    }

    /**
     * Where {@code leaderEpoch} ends: the base offset of the first batch with a greater epoch, else the log end. The epoch of
     * the answer is that of the last batch before it, or the one asked for when there is none. May block.
     */
    @Override
    public EpochEnd endOfEpoch(int leaderEpoch) throws IOException {
        return look(view -> view.endOfEpochHere(leaderEpoch));
    }

    private EpochEnd endOfEpochHere(int leaderEpoch) throws IOException {
        long end = index.endOfEpoch(leaderEpoch).orElse(nextOffset);
        Optional<BatchLocation> last = end > 0 ? index.floor(end - 1) : Optional.empty();
        return new EpochEnd(last.map(BatchLocation::leaderEpoch).orElse(leaderEpoch), Math.max(end, logStartOffset));
    }

    /** Leader epoch of the batch that contains {@code offset}, or of the last one before it; -1 when there is none. */
    @Override
    public int leaderEpochAt(long offset) throws IOException {
        return look(
                view -> view.index.floor(offset).map(BatchLocation::leaderEpoch).orElse(-1));
    }

    /**
     * LSN of the entry with the batch that contains {@code offset}, or with the first one after it; empty when there is none. In a segment that was
     * sorted by release 83ae5b0, that of the segment's first entry. May block.
     */
    public OptionalLong lsnOf(long offset) throws IOException {
        return look(view -> view.lsnOfHere(offset));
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

    /** What the header of the entry says that holds a batch. */
    private static long entryLsn(SegmentFile file, BatchLocation at) throws IOException {
        ByteBuffer entry = ByteBuffer.allocate(EntryHeader.SIZE + BatchHeader.CRC_COVERED_FROM);
        file.readFully(entry, at.position() - EntryHeader.SIZE);
        entry.clear();
        if (EntryHeader.crcCoverage(entry, 0) != entry.limit() || !EntryHeader.verifyCrc(entry, 0, new CRC32C())) {
            throw new CorruptBatchException(
                    file.path().getFileName() + ": no good entry before the batch at position " + at.position());
        }
        return EntryHeader.lsn(entry, 0);
    }

    /** Largest timestamp of the batch that ends with {@code lastOffset}; empty when that is gone. May block. */
    public OptionalLong timestampOfBatch(long lastOffset) throws IOException {
        Optional<BatchLocation> batch = look(view -> view.index.floor(lastOffset));
        return batch.isPresent() && batch.get().lastOffset() == lastOffset
                ? OptionalLong.of(batch.get().maxTimestamp())
                : OptionalLong.empty();
    }

    /**
     * Base offset of a producer's batch with these sequences, among its last {@value #PRODUCER_BATCHES}: as many as Kafka remembers, and
     * as an idempotent client has on the way. It is found through the index, from the producer's newest batch back over those of
     * other producers, {@value #SEARCHED_BATCHES} in all.
     *
     * @param newestOffset last offset of the producer's newest batch
     * @return empty when there is none; {@link #GAVE_UP} when so many were looked at that nobody can say
     */
    public OptionalLong findBatch(long producerId, short epoch, int baseSequence, int lastSequence, long newestOffset)
            throws IOException {
        return look(view -> view.findBatchHere(producerId, epoch, baseSequence, lastSequence, newestOffset));
    }

    private OptionalLong findBatchHere(
            long producerId, short epoch, int baseSequence, int lastSequence, long newestOffset) throws IOException {
        long before = Math.min(nextOffset, newestOffset + 1);
        int own = 0;
        for (int i = 0; own < PRODUCER_BATCHES && before > logStartOffset; i++) {
            if (i == SEARCHED_BATCHES) {
                return OptionalLong.of(GAVE_UP);
            }
            Optional<BatchLocation> batch = index.floor(before - 1);
            if (batch.isEmpty()) {
                break;
            }
            BatchLocation at = batch.get();
            ByteBuffer header = withFile(at.segment(), (segment, file) -> BatchRun.header(file, at));
            if (RecordSearch.isFrom(header, producerId, epoch)) {
                if (BatchHeader.baseSequence(header, 0) == baseSequence
                        && BatchHeader.lastSequence(header, 0) == lastSequence) {
                    return OptionalLong.of(at.baseOffset());
                }
                own++;
            }
            before = at.baseOffset();
        }
        return OptionalLong.empty();
    }

    private Optional<OffsetAndTimestamp> firstAtOrAfter(BatchLocation at, long timestampMs, long from, long end)
            throws IOException {
        return withFile(
                at.segment(),
                (segment, file) -> RecordSearch.firstAtOrAfter(BatchRun.whole(file, at), timestampMs, from, end));
    }

    /** What is done with a segment's file while it is retained. */
    private interface FileUse<T> {
        T apply(Segment segment, SegmentFile file) throws IOException;
    }

    private <T> T withFile(int ordinal, FileUse<T> use) throws IOException {
        Segment segment = segments.get(ordinal);
        if (segment == null || !segment.file().tryRetain()) {
            throw segment == null ? new SegmentGoneException("segment " + ordinal + " was deleted") : segment.gone();
        }
        try {
            return use.apply(segment, segment.file());
        } finally {
            segment.file().release();
        }
    }
}
