package io.braid.log.read;

import io.braid.log.disk.CorruptBatchException;
import io.braid.log.disk.SegmentGoneException;
import io.braid.log.segment.CompactedSet;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentFile;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads the batches of a log in the order in which they were appended, whatever partitions they are of, by the offsets that {@link LogOffsets} gives them.
 * Remembers its place, so that following the log costs what is read. Used by one thread at a time, never a shard's, with the views of one log; blocks.
 */
public final class LogOrderReader {
    /** Which topics are wanted. */
    public interface Topics {
        boolean contains(long idMsb, long idLsb);

        /** Hears which batches are asked about next, so that it can look up their topics side by side. Some of them may not come. */
        default void expect(ExpectedBatches next) {}
    }

    /** Takes what is found. */
    public interface Sink {
        /** Takes a batch; false when there is no room for it: the reader stops, and goes on with this batch later. */
        boolean take(OrderedBatch batch) throws IOException;
    }

    /** Looked at by one step of a search. */
    private static final int MAX_SEARCH_BYTES = 16 << 20;

    private final AppendedOrder appended = new AppendedOrder();
    private final SortedOrder sorted;
    private final SortedWindows windows;

    public LogOrderReader() {
        this(SortedWindows.SHARED);
    }

    /** @param windows where it finds the order of sorted segments */
    public LogOrderReader(SortedWindows windows) {
        this.windows = windows;
        sorted = new SortedOrder(windows);
    }

    /**
     * Reads wanted batches, the first of which may begin before {@code fromOffset} and hold it. Skips deleted batches, and returns compacted batches as compaction left them.
     *
     * @param view of the log as it is now
     * @param fromOffset of the first record that is wanted
     * @param endOffset exclusive: that of what is committed, or of an earlier entry
     * @param maxBytes of the log that are looked at, more or less: a call takes a bounded time, whatever the share of what is wanted
     * @return the offset to go on from: {@code endOffset}, or a smaller one when the sink or {@code maxBytes} ended it
     * @throws SegmentGoneException the log has changed: take a new view, and call again with the same offsets if the sink has got nothing
     * @throws CorruptBatchException the disk has damaged what was to be read
     */
    public long read(EntryView view, long fromOffset, long endOffset, int maxBytes, Topics topics, Sink sink)
            throws IOException {
        LogOffsets offsets = view.offsets();
        long endLsn = Math.min(offsets.lsn(endOffset), view.nextLsn());
        OrderedPass pass = new OrderedPass(offsets, fromOffset, endLsn, maxBytes, topics, sink);
        long lsn = offsets.lsn(fromOffset);
        if (view.compacted().isEmpty()) {
            lsn = readSegments(view, lsn, pass);
        } else {
            CompactedOrder compacted = new CompactedOrder(view, windows, lsn, pass, sink);
            long firstOrdinaryLsn =
                    view.from(lsn).map(extent -> extent.segment().firstLsn()).orElse(endLsn);
            if (compacted.offerBelow(Math.min(firstOrdinaryLsn, endLsn))) {
                lsn = readSegments(
                        view, lsn, new OrderedPass(offsets, fromOffset, endLsn, maxBytes, topics, compacted));
                compacted.offerBelow(lsn);
            }
            lsn = compacted.stoppedLsn(lsn);
        }
        return Math.max(fromOffset, offsets.of(lsn));
    }

    /** Reads the ordinary segments, and returns the LSN to continue from. */
    private long readSegments(EntryView view, long fromLsn, OrderedPass pass) throws IOException {
        long lsn = fromLsn;
        while (lsn < pass.endLsn() && pass.goesOn()) {
            Optional<EntryView.Extent> extent = view.from(lsn);
            lsn = extent.isEmpty() ? pass.endLsn() : read(view, extent.get(), lsn, pass);
        }
        return Math.min(lsn, pass.endLsn());
    }

    /**
     * Finds the first wanted batch with a record at or after a time.
     *
     * @param endOffset as for {@link #read}
     * @return offset of the batch's first record, and its greatest timestamp; empty when there is none
     */
    public Optional<OffsetAndTimestamp> find(EntryView view, long timestampMs, long endOffset, Topics topics)
            throws IOException {
        LogOffsets offsets = view.offsets();
        long endLsn = Math.min(offsets.lsn(endOffset), view.nextLsn());
        List<OffsetAndTimestamp> found = new ArrayList<>();
        long compactedFromLsn = Long.MAX_VALUE;
        long compactedEndLsn = 0;
        for (CompactedSet.Member member : view.compacted().members()) {
            if (reaches(member.segment(), timestampMs, topics)) {
                compactedFromLsn = Math.min(compactedFromLsn, member.segment().firstLsn());
                compactedEndLsn = Math.max(compactedEndLsn, member.segment().endLsn());
            }
        }
        long lsn = view.firstLsn();
        while (lsn < endLsn && found.isEmpty()) {
            Optional<EntryView.Extent> extent = view.from(lsn);
            long end = Math.min(endLsn, extent.map(EntryView.Extent::endLsn).orElse(endLsn));
            if ((lsn < compactedEndLsn && compactedFromLsn < end)
                    || (extent.isPresent() && reaches(extent.get().segment(), timestampMs, topics))) {
                long at = offsets.of(lsn);
                while (at < offsets.of(end) && found.isEmpty()) {
                    at = read(view, at, offsets.of(end), MAX_SEARCH_BYTES, topics, batch -> {
                        long greatest = BatchHeader.maxTimestamp(batch.bytes(), batch.at());
                        int epoch = BatchHeader.leaderEpoch(batch.bytes(), batch.at());
                        return greatest < timestampMs
                                || !found.add(new OffsetAndTimestamp(batch.offset(), greatest, epoch));
                    });
                }
            }
            lsn = end;
        }
        return found.stream().findFirst();
    }

    /** Whether a segment may hold a wanted record at or after a time. */
    private static boolean reaches(Segment segment, long timestampMs, Topics topics) throws IOException {
        if (!segment.isSealed()) {
            return true;
        }
        boolean[] reaches = {false};
        segment.index().forEach(entry -> {
            reaches[0] = entry.maxTimestamp() >= timestampMs && topics.contains(entry.topicIdMsb(), entry.topicIdLsb());
            return !reaches[0];
        });
        return reaches[0];
    }

    private long read(EntryView view, EntryView.Extent extent, long lsn, OrderedPass pass) throws IOException {
        SegmentFile file = extent.segment().file();
        if (!file.tryRetain()) {
            throw extent.segment().gone();
        }
        try {
            return extent.segment().isSorted()
                    ? sorted.read(view, extent, lsn, pass)
                    : appended.read(view, extent, lsn, pass);
        } finally {
            file.release();
        }
    }
}
