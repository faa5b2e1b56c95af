package io.braid.log.read;

import io.braid.log.remote.NotCachedException;
import io.braid.log.remote.ObjectReader;
import io.braid.log.segment.FileMapping;
import io.braid.log.segment.Segment;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;

/** Reads sorted segments in append order, using {@link SortedWindows}, for a {@link LogOrderReader}. */
final class SortedOrder {
    /** If a window needs more than 1/n of a file's pages, the entire file is prefetched. */
    private static final int WORTH_LOADING = 8;

    private static final int PAGE_BYTES = 4096;

    /** The maximum size of a group of batches that is copied together. */
    private static final int GROUP_BYTES = 256 << 10;

    private final SortedWindows windows;
    private final ExpectedBatches expected = new ExpectedBatches();

    // Set only during a read.
    private EntryView view;
    private Segment segment;
    private LsnWindow window;

    /** Null unless the segment is archived. */
    private ObjectReader archived;

    /** The index of the next batch in the window. */
    private int next;
    /** Contiguous copies of the batches up to {@link #copiedTo}. */
    private ByteBuffer copies;

    private int copiedTo;
    private int copyAt;

    SortedOrder(SortedWindows windows) {
        this.windows = windows;
    }

    /**
     * Reads from {@code fromLsn} and returns the LSN of the first unread entry. The caller holds a reference to the
     * file.
     */
    long read(EntryView view, EntryView.Extent extent, long fromLsn, OrderedPass pass) throws IOException {
        SortedWindows.requireComplete(extent.segment());
        this.view = view;
        segment = extent.segment();
        boolean finished = false;
        try {
            archived = ArchivedPartition.reader(segment);
            long lsn = Math.max(fromLsn, segment.firstLsn());
            while (lsn < Math.min(extent.endLsn(), pass.endLsn()) && pass.canContinue()) {
                window = windows.at(view, segment, lsn);
                next = window.firstEndingAfter(lsn, view.offsets());
                copiedTo = next;
                lsn = read(view.offsets(), lsn, pass);
            }
            finished = lsn >= extent.endLsn();
            return lsn;
        } finally {
            if (archived != null) {
                archived.onScanned(finished);
                archived = null;
            }
            this.view = null;
            segment = null;
            window = null;
            copies = null;
        }
    }

    /** Continues reading the current window. */
    private long read(LogOffsets offsets, long fromLsn, OrderedPass pass) throws IOException {
        if (fromLsn == window.fromLsn()) {
            loadFile();
        }
        long lsn = fromLsn;
        while (next < window.count() && pass.canContinue()) {
            long at = window.lsn(next);
            lsn = Math.max(lsn, Math.min(at, pass.endLsn()));
            if (at >= pass.endLsn() || !offer(pass)) {
                return lsn;
            }
            lsn = offsets.nextLsn(at, window.records(next));
            next++;
        }
        // The last batch may extend past the end of the window.
        return next < window.count() ? lsn : Math.max(lsn, window.endLsn());
    }

    /** Prefetches the entire file if the window needs much of it, since its batches are scattered all over. */
    private void loadFile() throws IOException {
        long size = segment.endPosition();
        FileMapping mapping = segment.file().mapping();
        if (Math.max(window.bytes(), (long) PAGE_BYTES * window.count()) > size / WORTH_LOADING
                && mapping.covers(0, size)) {
            mapping.willNeed(0, size);
        }
    }

    /** Offers the next batch if its topic is selected. */
    private boolean offer(OrderedPass pass) throws IOException {
        if (next == copiedTo) {
            copy(pass);
        }
        int at = copyAt;
        int size = window.size(next);
        copyAt += size;
        if (!pass.wants(window.topicIdMsb(next), window.topicIdLsb(next), window.partition(next))) {
            pass.onRead(archived == null ? 0 : BatchHeader.SIZE); // an archive may be of any length
            return true;
        }
        if (archived != null) {
            if (pass.skipsDownload(archived, window, next)) {
                return true;
            }
            try {
                readArchived(pass, at);
            } catch (NotCachedException e) {
                pass.endBefore(e);
                return false;
            }
        }
        if (!window.matches(next, copies, at)) {
            throw segment.file()
                    .corrupt(segment.file().path().getFileName() + ": no valid batch at position "
                            + window.position(next));
        }
        pass.onRead(size);
        return pass.offer(
                window.lsn(next),
                window.topicIdMsb(next),
                window.topicIdLsb(next),
                window.partition(next),
                copies,
                at,
                size);
    }

    /**
     * Copies the next batches as a group. They are scattered throughout the file, and grouping lets the CPU overlap the
     * cache misses.
     */
    private void copy(OrderedPass pass) throws IOException {
        expected.clear();
        int bytes = 0;
        int end = next;
        while (end < window.count()
                && !expected.isFull()
                && (end == next || bytes + window.size(end) <= GROUP_BYTES)
                && window.lsn(end) < pass.endLsn()) {
            expected.add(window.topicIdMsb(end), window.topicIdLsb(end), window.partition(end));
            bytes += window.size(end);
            end++;
        }
        pass.expect(expected);
        if (copies == null || copies.capacity() < bytes) {
            copies = ByteBuffer.allocate(bytes);
        }
        FileMapping mapping = segment.mapping();
        int to = 0;
        for (int i = next; i < end && archived == null; i++) {
            int size = window.size(i);
            long position = window.position(i);
            if (mapping.covers(position, size)) {
                mapping.copy(position, copies, to, size);
            } else {
                segment.file().readFully(copies.clear().position(to).limit(to + size), position);
                copies.clear();
            }
            to += size;
        }
        copiedTo = end;
        copyAt = 0;
    }

    /** Reads the next batch. A miss downloads all selected batches of the window, and no others. */
    private void readArchived(OrderedPass pass, int at) throws IOException {
        if (archived.isAbsent(window.position(next), window.endPosition(next))) {
            BitSet blocks = pass.blocks(window, next, archived.maxScanBlocks());
            archived.scan(blocks);
            if (window.endLsn() >= segment.endLsn() && blocks.cardinality() < archived.maxScanBlocks()) {
                new OrderedReadAhead(pass).start(view, segment.endLsn());
            }
        }
        segment.file().readFully(copies.slice(at, window.size(next)), window.position(next));
    }
}
