package io.braid.log.read;

import io.braid.log.disk.CorruptBatchException;
import io.braid.log.segment.FileMapping;
import io.braid.log.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Reads sorted segments in the order in which their batches were appended, which {@link SortedWindows} know; for a {@link LogOrderReader}. */
final class SortedOrder {
    /** So large a part of a file's pages is read as a whole, rather than in the order of the batches. */
    private static final int WORTH_LOADING = 8;

    private static final int PAGE_BYTES = 4096;

    /** Batches are copied out of the file together, up to so many bytes. */
    private static final int GROUP_BYTES = 256 << 10;

    private final SortedWindows windows;
    private final ExpectedBatches expected = new ExpectedBatches();

    // Only while reading.
    private Segment segment;
    private LsnWindow window;
    /** The next batch of the window. */
    private int next;
    /** The next batches up to {@link #copiedTo}, one behind the other. */
    private ByteBuffer copies;

    private int copiedTo;
    private int copyAt;

    SortedOrder(SortedWindows windows) {
        this.windows = windows;
    }

    /** Reads on from an entry; returns the LSN of the one that it stopped before. The caller holds a reference to the file. */
    long read(EntryView view, EntryView.Extent extent, long fromLsn, OrderedPass pass) throws IOException {
        segment = extent.segment();
        try {
            long lsn = Math.max(fromLsn, segment.firstLsn());
            while (lsn < Math.min(extent.endLsn(), pass.endLsn()) && pass.goesOn()) {
                window = windows.at(view, segment, lsn);
                next = window.firstBehind(lsn, view.offsets());
                copiedTo = next;
                lsn = read(view.offsets(), lsn, pass);
            }
            return lsn;
        } finally {
            segment = null;
            window = null;
            copies = null;
        }
    }

    /** Reads on in the window. */
    private long read(LogOffsets offsets, long fromLsn, OrderedPass pass) throws IOException {
        if (fromLsn == window.fromLsn()) {
            loadFile();
        }
        long lsn = fromLsn;
        while (next < window.count() && pass.goesOn()) {
            long at = window.lsn(next);
            lsn = Math.max(lsn, Math.min(at, pass.endLsn()));
            if (at >= pass.endLsn() || !offer(pass)) {
                return lsn;
            }
            lsn = offsets.nextLsn(at, window.records(next));
            next++;
        }
        // The last batch may reach beyond the end.
        return next < window.count() ? lsn : Math.max(lsn, window.endLsn());
    }

    /** Has the kernel read the file if most of it is needed for the window: its batches lie all over it. */
    private void loadFile() throws IOException {
        long size = segment.endPosition();
        FileMapping mapping = segment.file().mapping();
        if (Math.max(window.bytes(), (long) PAGE_BYTES * window.count()) > size / WORTH_LOADING
                && mapping.covers(0, size)) {
            mapping.willNeed(0, size);
        }
    }

    /** Offers the next batch, if its topic is wanted. */
    private boolean offer(OrderedPass pass) throws IOException {
        if (next == copiedTo) {
            copy(pass);
        }
        int at = copyAt;
        int size = window.size(next);
        copyAt += size;
        if (!pass.wants(window.topicIdMsb(next), window.topicIdLsb(next))) {
            return true;
        }
        if (!window.matches(next, copies, at)) {
            throw new CorruptBatchException(
                    segment.file().path().getFileName() + ": no good batch at position " + window.position(next));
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

    /** Copies the next batches out of the file: they lie all over it, and so the processor waits for several at once. */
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
        FileMapping mapping = segment.file().mapping();
        int to = 0;
        for (int i = next; i < end; i++) {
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
}
