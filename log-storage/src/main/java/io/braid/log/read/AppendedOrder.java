package io.braid.log.read;

import io.braid.log.disk.CorruptBatchException;
import io.braid.log.entry.CorruptRunException;
import io.braid.log.entry.EntryHeader;
import io.braid.log.entry.RunWalk;
import io.braid.log.index.LsnMarks;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentFile;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;

/** Reads unsorted segments sequentially for a {@link LogOrderReader}. */
final class AppendedOrder {
    /** The size of each read, unless the pass needs less. */
    private static final int CHUNK_BYTES = 256 << 10;

    private static final int MIN_CHUNK_BYTES = 16 << 10;
    private static final ByteBuffer NO_CHUNK = ByteBuffer.allocate(0);

    private final RunWalk walk = new RunWalk();
    private final CRC32C crc = new CRC32C();

    /** Runs ahead of {@link #walk} to announce the topics of the upcoming batches. */
    private final RunWalk ahead = new RunWalk();

    private final ExpectedBatches expected = new ExpectedBatches();
    /** The position of {@link #ahead} in the chunk. */
    private int seenTo;

    /** The read buffer, reused for successive chunks of the file; null between calls of {@code read}. */
    private ByteBuffer buffer;

    /** The segment of the current position, or null before the first read. */
    private Segment segment;
    /** The LSN of the next entry. */
    private long lsn;
    /** The position of the next entry, or of a frame that precedes it. */
    private long position;
    /** The end of the document that contains the current position, or 0 if a frame header comes next. */
    private long documentEnd;
    /** Whether the last chunk ended in a large unwanted batch. The next batch is likely similar, so only its start is read. */
    private boolean skipping;

    /**
     * Reads from {@code fromLsn} and returns the LSN of the first unread entry. The caller holds a reference to the
     * file.
     */
    long read(EntryView view, EntryView.Extent extent, long fromLsn, OrderedPass pass) throws IOException {
        if (segment != extent.segment() || lsn != fromLsn) {
            seek(view, extent.segment(), fromLsn);
        }
        try {
            return readOn(view, extent, fromLsn, pass);
        } finally {
            // An idle reader must not keep its last chunk, which can hold a large batch.
            buffer = null;
            walk.start(NO_CHUNK);
            ahead.start(NO_CHUNK);
        }
    }

    /** Returns whether the position is that of an entry, or of the end, in a segment. */
    boolean isAt(Segment in, long atLsn) {
        return segment == in && lsn == atLsn;
    }

    long position() {
        return position;
    }

    /** Moves to the position of another reader. */
    void moveTo(AppendedOrder other) {
        segment = other.segment;
        goTo(other.lsn, other.position, other.documentEnd);
    }

    private long readOn(EntryView view, EntryView.Extent extent, long fromLsn, OrderedPass pass) throws IOException {
        long endLsn = Math.min(extent.endLsn(), pass.endLsn());
        long chunkBytes = Math.max(MIN_CHUNK_BYTES, Math.min(CHUNK_BYTES, pass.bytesLeft()));
        long wanted = skipping ? MIN_CHUNK_BYTES : chunkBytes;
        while (lsn < endLsn && pass.canContinue()) {
            long left = extent.endPosition() - position;
            long length = Math.min(wanted, left);
            long from = position;
            long fromEntry = lsn;
            long needed = length <= 0 ? 0 : take(chunk(view, (int) length), endLsn, pass);
            if (position == from && length == left && lsn < endLsn && pass.canContinue()) {
                throw corruption("no entry with LSN " + lsn + " at position " + position);
            }
            skipping = position - from >= length + MIN_CHUNK_BYTES;
            wanted = skipping ? MIN_CHUNK_BYTES : Math.max(needed, position == from ? 2 * wanted : chunkBytes);
            // Entries before the first requested one are free, so that even a small pass makes progress.
            pass.onRead(lsn <= Math.max(fromEntry, fromLsn) ? 0 : position - from);
        }
        return lsn;
    }

    /** Moves to the last known position at or before an entry. */
    private void seek(EntryView view, Segment to, long wanted) throws IOException {
        segment = null;
        LsnMarks marks = wanted <= to.firstLsn() ? LsnMarks.NONE : view.marks(to);
        int mark = marks.floorLsn(wanted);
        goTo(mark < 0 ? to.firstLsn() : marks.lsn(mark), mark < 0 ? 0 : marks.position(mark), 0);
        segment = to;
    }

    private void goTo(long nextLsn, long nextPosition, long endOfDocument) {
        lsn = nextLsn;
        position = nextPosition;
        documentEnd = endOfDocument > nextPosition ? endOfDocument : 0;
    }

    /**
     * Reads from the current position. A chunk that starts inside a document gets a synthetic frame for the rest of
     * that document.
     */
    private ByteBuffer chunk(EntryView view, int length) throws IOException {
        int frame = documentEnd == 0 ? 0 : RunWalk.FRAME_BYTES;
        if (buffer == null || buffer.capacity() < frame + length) {
            buffer = ByteBuffer.allocate(frame + length);
        }
        ByteBuffer chunk = buffer.clear().limit(frame + length);
        if (frame > 0) {
            RunWalk.putFrame(chunk, 0, (int) (documentEnd - position));
        }
        SegmentFile file = segment.file();
        file.readFully(chunk.position(frame), position);
        view.checkNotTruncated();
        return chunk.position(0);
    }

    /**
     * Offers the pass the batches in a chunk that starts at the current position, and advances past the consumed
     * entries.
     *
     * @return the minimum size of the next chunk in bytes, or 0 if any size will do
     */
    private long take(ByteBuffer chunk, long endLsn, OrderedPass pass) throws IOException {
        long start = position - (documentEnd == 0 ? 0 : RunWalk.FRAME_BYTES);
        try {
            walk.start(chunk);
            ahead.start(chunk);
            seenTo = 0;
            while (walk.next()) {
                int header = walk.header();
                // The pass may throw, and a later read may continue from this entry.
                goTo(lsn, start + header, start + walk.documentEnd());
                if (header >= seenTo) {
                    lookAhead(chunk, pass);
                }
                check(chunk, header);
                if (lsn >= endLsn || !offer(chunk, header, pass)) {
                    return 0;
                }
                lsn = EntryHeader.nextLsn(chunk, header);
            }
        } catch (CorruptRunException e) {
            throw corruption(e.getMessage());
        }
        goTo(lsn, start + walk.position(), start + walk.documentEnd());
        return walk.hasNextHeader() ? skipIfUnwanted(chunk, start, pass) : 0;
    }

    private void lookAhead(ByteBuffer chunk, OrderedPass pass) {
        expected.clear();
        try {
            while (!expected.isFull() && ahead.next()) {
                int header = ahead.header();
                if (EntryHeader.isBatch(chunk, header)) {
                    expected.add(
                            EntryHeader.topicIdMsb(chunk, header),
                            EntryHeader.topicIdLsb(chunk, header),
                            EntryHeader.partition(chunk, header));
                }
            }
            seenTo = expected.isFull() ? ahead.position() : chunk.limit();
        } catch (CorruptRunException e) {
            seenTo = chunk.limit(); // the main walk reports the corruption
        }
        pass.expect(expected);
    }

    /**
     * Handles an entry that extends past the chunk. Skips an unwanted batch without reading it and returns 0; otherwise
     * returns the number of bytes needed to read the entry.
     */
    private long skipIfUnwanted(ByteBuffer chunk, long start, OrderedPass pass) throws IOException {
        int header = walk.position();
        boolean wanted = !EntryHeader.isBatch(chunk, header)
                || pass.wants(
                        EntryHeader.topicIdMsb(chunk, header),
                        EntryHeader.topicIdLsb(chunk, header),
                        EntryHeader.partition(chunk, header));
        if (wanted || header + EntryHeader.HEADERS_SIZE > chunk.limit()) {
            return walk.bytesNeeded() - header;
        }
        check(chunk, header);
        goTo(EntryHeader.nextLsn(chunk, header), start + walk.bytesNeeded(), start + walk.documentEnd());
        return 0;
    }

    /** Verifies a header, which determines the position of the next entry. A corrupt frame can hide entries, which the LSN reveals. */
    private void check(ByteBuffer chunk, int header) throws IOException {
        if (!EntryHeader.verifyCrc(chunk, header, crc) || EntryHeader.lsn(chunk, header) != lsn) {
            throw corruption("no valid entry with LSN " + lsn);
        }
    }

    private boolean offer(ByteBuffer chunk, int header, OrderedPass pass) throws IOException {
        long idMsb = EntryHeader.topicIdMsb(chunk, header);
        long idLsb = EntryHeader.topicIdLsb(chunk, header);
        if (!EntryHeader.isBatch(chunk, header) || !pass.wants(idMsb, idLsb, EntryHeader.partition(chunk, header))) {
            return true;
        }
        int batch = EntryHeader.payload(chunk, header);
        int size = EntryHeader.payloadLength(chunk, header);
        if (!BatchHeader.verifyCrc(chunk, batch, size)) {
            long baseOffset = BatchHeader.baseOffset(chunk, batch);
            throw corruption("the batch of " + new Uuid(idMsb, idLsb) + "-" + EntryHeader.partition(chunk, header)
                    + " at offset " + baseOffset + " has a CRC mismatch");
        }

        return pass.offer(
                EntryHeader.lsn(chunk, header), idMsb, idLsb, EntryHeader.partition(chunk, header), chunk, batch, size);
    }

    /** Discards the current position, which may be wrong, and returns the exception to throw. */
    private CorruptBatchException corruption(String reason) {
        SegmentFile file = segment.file();
        segment = null;
        return file.corrupt(file.path().getFileName() + ": " + reason);
    }
}
