package io.braid.log.read;

import io.braid.log.disk.CorruptBatchException;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.segment.CompactedSet;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentFile;
import io.braid.log.sorted.SegmentManifest;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads the batches of all partitions in append order, addressed by their {@link LogOffsets}. It remembers its
 * position, so sequential reads need no seek. Used by one thread at a time, with the views of one log. It blocks, so
 * never use it on a shard thread.
 */
public final class LogOrderReader {
    /** Selects the topics to read. */
    public interface Topics {
        boolean contains(long idMsb, long idLsb);

        /** Returns whether a partition is selected. The reader neither verifies nor downloads the batches of others. */
        default boolean contains(long idMsb, long idLsb, int partition) {
            return contains(idMsb, idLsb);
        }

        /** Returns the offset below which a partition of a selected topic is skipped. It is not inside a batch. */
        default long firstOffset(long idMsb, long idLsb, int partition) {
            return 0;
        }

        /**
         * Announces the upcoming batches, so that their topics can be looked up together. The reader may stop before it
         * calls {@link #contains} for all of them.
         */
        default void expect(ExpectedBatches next) {}

        /** Returns false if a segment is sealed and its index has no selected partition. Blocks. */
        default boolean mayBeIn(Segment segment) throws IOException {
            return !segment.isSealed()
                    || segment.index()
                            .anyMatch(entry -> contains(entry.topicIdMsb(), entry.topicIdLsb(), entry.partition()));
        }

        /** Reports a selected batch that the reader skips, because it has more records than {@link LogOffsets} has room for. */
        default void onOmitted(long idMsb, long idLsb, int partition, long lastOffset) throws IOException {}

        /** Returns whether to download a selected batch that only the object store has. If not, the reader skips it. */
        default boolean downloads(long offset, long endOffset) {
            return true;
        }
    }

    /** Receives the selected batches. */
    public interface Sink {
        /**
         * Accepts a batch. Returns false if there is no room; the reader then stops and resumes with this batch later.
         */
        boolean take(OrderedBatch batch) throws IOException;
    }

    /** The number of bytes scanned by one step of a timestamp search. */
    private static final int MAX_SEARCH_BYTES = 16 << 20;

    private final AppendedOrder appended = new AppendedOrder();
    private final SortedOrder sorted;
    private final SortedWindows windows;

    /** The last lost segments that held none of this reader's records. */
    private Optional<SegmentManifest.Lost> passed = Optional.empty();

    public LogOrderReader() {
        this(SortedWindows.SHARED);
    }

    /**
     * Creates a reader.
     *
     * @param windows provides the append order of sorted segments
     */
    public LogOrderReader(SortedWindows windows) {
        this.windows = windows;
        sorted = new SortedOrder(windows);
    }

    /**
     * Reads the selected batches. The first one may start before {@code fromOffset} and contain it. Skips deleted
     * batches, and returns compacted batches as compaction left them.
     *
     * @param view a current view of the log
     * @param fromOffset the offset of the first record to read
     * @param endOffset the exclusive end: the committed end offset, or the offset of an earlier entry
     * @param maxBytes the approximate number of bytes to scan, which bounds the duration of a call however few
     *     batches are selected
     * @return the offset to continue from: {@code endOffset}, or a lower offset if the sink, {@code maxBytes},
     *     a download or a lost segment stopped the read
     * @throws SegmentDeletedException if the log has changed; take a new view and, if the sink received nothing, retry
     *     with the same offsets
     * @throws CorruptBatchException if the data is corrupt on disk, or lost
     */
    public long read(EntryView view, long fromOffset, long endOffset, int maxBytes, Topics topics, Sink sink)
            throws IOException {
        LogOffsets offsets = view.offsets();
        long endLsn = Math.min(offsets.lsn(endOffset), view.nextLsn());
        OrderedPass pass = new OrderedPass(offsets, fromOffset, endLsn, maxBytes, topics, sink);
        long lsn = offsets.lsn(fromOffset);
        Optional<SegmentManifest.Lost> lost = view.lostAt(lsn);
        if (lsn < endLsn && isUnchecked(lost)) {
            view.checkLost(lost.get(), topics);
            passed = lost;
        }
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

    AppendedOrder appended() {
        return appended;
    }

    private boolean isUnchecked(Optional<SegmentManifest.Lost> lost) {
        return lost.isPresent() && !lost.equals(passed);
    }

    /** Reads the ordinary segments up to the next loss, and returns the LSN to continue from. */
    private long readSegments(EntryView view, long fromLsn, OrderedPass pass) throws IOException {
        long lsn = fromLsn;
        while (lsn < pass.endLsn() && pass.canContinue() && !isUnchecked(view.lostAt(lsn))) {
            Optional<EntryView.Extent> extent = view.from(lsn);
            long firstLsn = extent.map(next -> next.segment().firstLsn()).orElse(pass.endLsn());
            lsn = extent.isEmpty() || (firstLsn > lsn && view.lostAt(firstLsn).isPresent())
                    ? firstLsn
                    : read(view, extent.get(), lsn, pass);
        }
        return Math.min(lsn, pass.endLsn());
    }

    /**
     * Finds the first selected batch with a record at or after a timestamp.
     *
     * @param endOffset see {@link #read}
     * @return the offset of the batch's first record and the batch's highest timestamp, or empty if there is none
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
                    || view.lostAt(lsn).isPresent()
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

    /** Returns whether a segment may hold a selected record at or after a timestamp. */
    static boolean reaches(Segment segment, long timestampMs, Topics topics) throws IOException {
        if (!segment.isSealed()) {
            return true;
        }
        return segment.index()
                .anyMatch(entry ->
                        entry.maxTimestamp() >= timestampMs && topics.contains(entry.topicIdMsb(), entry.topicIdLsb()));
    }

    private long read(EntryView view, EntryView.Extent extent, long lsn, OrderedPass pass) throws IOException {
        SegmentFile file = extent.segment().retainFile();
        try {
            return extent.segment().isSorted()
                    ? sorted.read(view, extent, lsn, pass)
                    : appended.read(view, extent, lsn, pass);
        } finally {
            file.release();
        }
    }
}
