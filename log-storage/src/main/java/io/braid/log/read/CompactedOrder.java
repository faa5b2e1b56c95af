package io.braid.log.read;

import io.braid.log.index.CompactedSegments.Run;
import io.braid.log.remote.NotCachedException;
import io.braid.log.remote.ObjectReader;
import io.braid.log.remote.Urgency;
import io.braid.log.segment.CompactedSet;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentFile;
import io.braid.log.table.PartitionKey;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;

/**
 * Merges the batches of compacted segments into the order of the log, for one call of {@link LogOrderReader#read}.
 *
 * <p>Compaction moves a partition's batches to separate segments, where they keep their LSNs. The originals may or may
 * not still exist. This sink receives the batches of the ordinary segments, drops those that have been compacted, and
 * inserts their compacted versions. If several runs hold a batch, it uses the newest. Used by one thread; blocks.
 */
final class CompactedOrder implements LogOrderReader.Sink {
    /** The run value for offsets that are still in the ordinary segments. */
    private static final int NO_RUN = -1;

    private final EntryView view;
    private final SortedWindows windows;
    private final OrderedPass pass;
    private final LogOrderReader.Sink sink;
    private final PriorityQueue<Cursor> cursors = new PriorityQueue<>(Comparator.comparingLong(cursor -> cursor.lsn));
    private final Map<PartitionKey, List<Run>> places = new HashMap<>();
    private ByteBuffer buffer = ByteBuffer.allocate(0);

    /** No batch at or after this LSN has been compacted. */
    private long compactedEndLsn;

    private long visitedLsn = -1;
    private long stoppedLsn = -1;

    /** @param pass limits the read, and delivers to {@code sink} */
    CompactedOrder(EntryView view, SortedWindows windows, long fromLsn, OrderedPass pass, LogOrderReader.Sink sink) {
        this.view = view;
        this.windows = windows;
        this.pass = pass;
        this.sink = sink;
        for (CompactedSet.Member member : view.compacted().members()) {
            Segment segment = member.segment();
            if (segment.endLsn() > segment.firstLsn()) {
                cursors.add(new Cursor(member, Math.max(fromLsn, segment.firstLsn())));
                compactedEndLsn = Math.max(compactedEndLsn, segment.endLsn());
            }
        }
    }

    /** Returns the LSN of the compacted batch at which the read has stopped, or {@code otherwise}. */
    long stoppedLsn(long otherwise) {
        return stoppedLsn < 0 ? otherwise : stoppedLsn;
    }

    @Override
    public boolean take(OrderedBatch batch) throws IOException {
        long lsn = view.offsets().lsn(batch.offset());
        if (!offerBelow(lsn)) {
            return false;
        }
        if (lsn < compactedEndLsn) {
            PartitionKey key = new PartitionKey(batch.topicIdMsb(), batch.topicIdLsb(), batch.partition());
            if (currentRun(key, BatchHeader.baseOffset(batch.bytes(), batch.at())) != NO_RUN) {
                return true;
            }
        }
        return sink.take(batch);
    }

    /** Offers the remaining compacted batches that start before an LSN. Returns false if the read has stopped. */
    boolean offerBelow(long endLsn) throws IOException {
        while (stoppedLsn < 0 && !cursors.isEmpty() && cursors.peek().lsn < endLsn) {
            Cursor cursor = cursors.poll();
            if (cursor.window == null) {
                cursor.loadWindow();
            } else if ((!pass.canContinue() && cursor.lsn > visitedLsn) || !offer(cursor)) {
                // Two runs can hold the same LSN. Stopping between the copies would deliver that batch twice.
                stoppedLsn = cursor.lsn;
            } else {
                visitedLsn = cursor.lsn;
                cursor.advance();
            }
        }
        return stoppedLsn < 0;
    }

    private boolean offer(Cursor cursor) throws IOException {
        LsnWindow window = cursor.window;
        int i = cursor.index;
        if (!pass.wants(window.topicIdMsb(i), window.topicIdLsb(i), window.partition(i))) {
            pass.onRead(BatchHeader.SIZE);
            return true;
        }
        ObjectReader archived = ArchivedPartition.reader(cursor.member.segment());
        if (archived != null && pass.skipsDownload(archived, window, i)) {
            return true;
        }
        if (archived != null && archived.isAbsent(window.position(i), window.endPosition(i))) {
            archived.prefetch(pass.blocks(window, i, archived.maxScanBlocks() / (cursors.size() + 1)), Urgency.SOON);
        }
        try {
            read(cursor.member.segment(), window, i);
        } catch (NotCachedException e) {
            if (visitedLsn < 0 || cursor.lsn == visitedLsn) {
                throw e;
            }
            return false; // See OrderedPass.endBefore.
        }
        pass.onRead(window.size(i));
        PartitionKey key = new PartitionKey(window.topicIdMsb(i), window.topicIdLsb(i), window.partition(i));
        return currentRun(key, BatchHeader.baseOffset(buffer, 0)) != cursor.member.run()
                || pass.offer(cursor.lsn, key.idMsb(), key.idLsb(), key.partition(), buffer, 0, window.size(i));
    }

    private void read(Segment segment, LsnWindow window, int i) throws IOException {
        if (buffer.capacity() < window.size(i)) {
            buffer = ByteBuffer.allocate(window.size(i));
        }
        SegmentFile file = segment.retainFile();
        try {
            file.readFully(buffer.clear().limit(window.size(i)), window.position(i));
        } finally {
            file.release();
        }
        if (!window.matches(i, buffer.clear(), 0)) {
            throw file.corrupt(file.path().getFileName() + ": no valid batch at position " + window.position(i));
        }
    }

    /** Returns the run that holds the current version of an offset, or {@link #NO_RUN} if it is uncompacted. */
    private int currentRun(PartitionKey key, long offset) throws IOException {
        List<Run> runs = places.get(key);
        if (runs == null) {
            runs = view.compacted().runs(key.idMsb(), key.idLsb(), key.partition());
            view.checkNotCompacted();
            places.put(key, runs);
        }
        for (Run place : runs) {
            if (offset < place.endOffset()) {
                return view.compacted().run(place.newestSegment());
            }
        }
        return NO_RUN;
    }

    /** A position in one compacted segment. It rejoins the queue as long as the segment has more batches. */
    private final class Cursor {
        final CompactedSet.Member member;
        /** The LSN of the next batch, or a lower bound for it while there is no window. */
        long lsn;
        /** Null until the read reaches {@link #lsn}. */
        LsnWindow window;

        int index;

        Cursor(CompactedSet.Member member, long lsn) {
            this.member = member;
            this.lsn = lsn;
        }

        void loadWindow() throws IOException {
            Segment segment = member.segment();
            SortedWindows.requireComplete(segment);
            SegmentFile file = segment.retainFile();
            try {
                // The segment's end LSN is only one past the first record of its last batch, but a read may start
                // later in that batch.
                window = windows.at(view, segment, Math.min(lsn, segment.endLsn() - 1));
            } finally {
                file.release();
            }
            moveTo(window.firstEndingAfter(lsn, view.offsets()));
        }

        void advance() {
            lsn = view.offsets().nextLsn(lsn, window.records(index));
            moveTo(index + 1);
        }

        private void moveTo(int next) {
            index = next;
            if (next < window.count()) {
                lsn = window.lsn(next);
                cursors.add(this);
            } else if (window.endLsn() < member.segment().endLsn()) {
                lsn = Math.max(lsn, window.endLsn());
                window = null;
                cursors.add(this);
            }
        }
    }
}
