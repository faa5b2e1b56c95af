package io.braid.log.merge;

import io.braid.log.compact.BatchSource;
import io.braid.log.compact.CompactionBudget;
import io.braid.log.disk.CorruptBatchException;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.entry.EntryHeader;
import io.braid.log.index.BatchCursor;
import io.braid.log.index.BatchLocation;
import io.braid.log.index.PartitionIndex;
import io.braid.log.index.PartitionKey;
import io.braid.log.read.BatchRun;
import io.braid.log.retention.BatchSelector;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentList;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Reads a partition's batches from its segments, combining nearby batches into one read. Used by one thread; blocks.
 */
final class PartitionSource implements BatchSource, AutoCloseable {
    private static final int WINDOW_BYTES = 256 << 10;

    /** Batches above this size are read in place instead of being copied into a buffer. */
    private static final int LARGE_BYTES = 4 << 20;

    /** Batches at most this far apart are read together. */
    private static final int GAP_BYTES = 4 << 10;

    private final SegmentList segments;
    private final PartitionIndex index;
    private final PartitionKey key;
    private final int logTag;
    private final CompactionBudget budget;

    private int windowSegment = -1;
    private long windowStart;
    private ByteBuffer window = ByteBuffer.allocate(0);
    private long lastEnd;
    private long bytesRead;
    /** The segment that is retained while a large batch is read in place. */
    private Segment retained;

    PartitionSource(SegmentList segments, PartitionIndex index, PartitionKey key, int logTag, CompactionBudget budget) {
        this.segments = segments;
        this.index = index;
        this.key = key;
        this.logTag = logTag;
        this.budget = budget;
    }

    @Override
    public void forEach(long fromOffset, long endOffset, Visitor visitor) throws IOException {
        BatchCursor batch = index.from(fromOffset);
        while (batch.next() && batch.baseOffset() < endOffset && visitor.visit(bytes(batch))) {
            // The loop condition visits the batch.
        }
    }

    /** Returns the batches that end at or after {@code fromOffset} and start before {@code endOffset}. */
    MergeInput batches(long fromOffset, long endOffset) throws IOException {
        return new Batches(index.from(fromOffset), endOffset);
    }

    /** A single-use merge input for one partition. */
    private final class Batches implements MergeInput, BatchSelector.Candidate {
        private final BatchCursor cursor;
        private final long endOffset;
        private boolean started;
        private ByteBuffer bytes;

        Batches(BatchCursor cursor, long endOffset) {
            this.cursor = cursor;
            this.endOffset = endOffset;
        }

        @Override
        public boolean nextPartition() {
            boolean first = !started;
            started = true;
            return first;
        }

        @Override
        public PartitionKey key() {
            return key;
        }

        @Override
        public int partition() {
            return key.partition();
        }

        @Override
        public int previousSegment() {
            return -1;
        }

        @Override
        public boolean nextBatch() throws IOException {
            bytes = null;
            return cursor.next() && cursor.baseOffset() < endOffset;
        }

        @Override
        public BatchSelector.Candidate batch() {
            return this;
        }

        @Override
        public long bytesRead() {
            return bytesRead;
        }

        @Override
        public long topicIdMsb() {
            return key.idMsb();
        }

        @Override
        public long topicIdLsb() {
            return key.idLsb();
        }

        @Override
        public BatchLocation at() {
            return cursor.batch();
        }

        @Override
        public long lsn() throws IOException {
            return cursor.lsn() >= 0 ? cursor.lsn() : lsnOfEntry(cursor);
        }

        @Override
        public ByteBuffer bytes() throws IOException {
            if (bytes == null) {
                bytes = PartitionSource.this.bytes(cursor);
            }
            return bytes;
        }
    }

    private ByteBuffer bytes(BatchCursor batch) throws IOException {
        close();
        budget.spend(batch.sizeBytes());
        bytesRead += batch.sizeBytes();
        if (batch.sizeBytes() <= LARGE_BYTES) {
            return read(batch);
        }
        retained = retained(batch);
        return BatchRun.readBatch(retained.file(), batch.batch());
    }

    private Segment retained(BatchCursor batch) throws SegmentDeletedException {
        Segment segment = segments.get(batch.segment());
        if (segment == null || !segment.file().tryRetain()) {
            throw new SegmentDeletedException("segment " + batch.segment() + " was deleted");
        }
        return segment;
    }

    private ByteBuffer read(BatchCursor batch) throws IOException {
        long position = batch.position();
        int size = batch.sizeBytes();
        if (!isInWindow(batch, position, size)) {
            boolean next = batch.segment() == windowSegment && position >= lastEnd && position - lastEnd <= GAP_BYTES;
            fill(batch, next ? Math.max(size, WINDOW_BYTES) : size);
        }
        lastEnd = position + size;
        int at = (int) (position - windowStart);
        boolean good = BatchHeader.baseOffset(window, at) == batch.baseOffset()
                && BatchHeader.sizeInBytes(window, at) == size
                && BatchHeader.verifyCrc(window, at, size);
        if (!good) {
            throw new CorruptBatchException("segment " + batch.segment() + " has no valid batch with base offset "
                    + batch.baseOffset() + " at " + position);
        }
        return window.duplicate().limit(at + size).position(at);
    }

    private boolean isInWindow(BatchCursor batch, long position, int size) {
        return batch.segment() == windowSegment
                && position >= windowStart
                && position + size <= windowStart + window.limit();
    }

    /** Reads a batch, the bytes after it, and the entry header that may precede it. */
    private void fill(BatchCursor batch, int wanted) throws IOException {
        Segment segment = retained(batch);
        try {
            long start = Math.max(0, batch.position() - EntryHeader.SIZE);
            long end = Math.max(segment.endPosition(), batch.position() + batch.sizeBytes());
            int length = (int) Math.min(batch.position() - start + wanted, end - start);
            if (window.capacity() < length) {
                window = ByteBuffer.allocate(length);
            }
            windowSegment = -1;
            window.clear().limit(length);
            segment.file().readFully(window, start);
            window.flip();
            windowStart = start;
            windowSegment = batch.segment();
        } finally {
            segment.file().release();
        }
    }

    /**
     * Returns the LSN from the entry header of a batch in an unsorted segment. Returns -1 if there is no header, as in
     * segments that release 83ae5b0 compacted or rewrote.
     */
    private long lsnOfEntry(BatchCursor batch) throws IOException {
        long position = batch.position() - EntryHeader.SIZE;
        Segment segment = segments.get(batch.segment());
        if (segment == null || segment.isSorted() || segment.isCompacted() || position < 0) {
            return -1;
        }
        if (!isInWindow(batch, position, EntryHeader.SIZE)) {
            fill(batch, 0);
        }
        int at = (int) (position - windowStart);
        boolean whole = EntryHeader.logTag(window, at) == logTag
                && EntryHeader.plausible(window, at)
                && EntryHeader.payloadLength(window, at) == batch.sizeBytes()
                && EntryHeader.baseOffset(window, at) == batch.baseOffset();
        return whole ? EntryHeader.lsn(window, at) : -1;
    }

    /** Releases the batch returned last. */
    @Override
    public void close() {
        if (retained != null) {
            retained.file().release();
            retained = null;
        }
    }
}
