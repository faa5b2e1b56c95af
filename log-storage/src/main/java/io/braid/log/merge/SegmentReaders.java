package io.braid.log.merge;

import io.braid.log.entry.EntryHeader;
import io.braid.log.index.BatchLocation;
import io.braid.log.index.BatchRow;
import io.braid.log.index.DirectoryEntry;
import io.braid.log.index.DirectorySearch;
import io.braid.log.index.SegmentIndex;
import io.braid.log.read.BatchRun;
import io.braid.log.rows.RowCursor;
import io.braid.log.segment.FileMapping;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentFile;
import io.braid.log.segment.SegmentList;
import io.braid.log.segment.SegmentSlice;
import io.braid.log.table.PartitionKey;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Reads directory entries and batches for compaction and erasure. It keeps a position in each recently used segment, so
 * partitions that are visited in key order read every index page once. Small batches are copied from the files' memory
 * mappings, without a system call each. Used by one thread; blocks.
 */
public final class SegmentReaders implements AutoCloseable {
    /** The maximum number of segments with a position. Each one buffers three pages. */
    private static final int MAX_READERS = 256;

    /** Batches above this size are read with a system call, which reads a cold range in one request. */
    private static final int MAPPED_BYTES = 16 << 10;

    /** Batches above this size are read in place instead of being copied into a buffer. */
    private static final int LARGE_BYTES = 4 << 20;

    private final SegmentList segments;
    private final int logTag;
    private final CRC32C crc = new CRC32C();
    private final Map<Segment, Reader> readers = new LinkedHashMap<>(16, 0.75f, true);
    private ByteBuffer buffer = ByteBuffer.allocate(0);

    /** The file that is retained while a large batch is read in place, or null. */
    private SegmentFile inPlace;

    private long lsn;

    /** The position in one segment. */
    private static final class Reader {
        final SegmentIndex index;
        final DirectorySearch directory;
        final RowCursor rows = new RowCursor();

        /** Null unless the file is retained. */
        FileMapping mapping;

        Reader(SegmentIndex index) {
            this.index = index;
            this.directory = DirectorySearch.of(index);
        }
    }

    public SegmentReaders(SegmentList segments, int logTag) {
        this.segments = segments;
        this.logTag = logTag;
    }

    private Reader reader(Segment segment) throws IOException {
        Reader reader = readers.get(segment);
        if (reader == null) {
            if (readers.size() == MAX_READERS) {
                Segment eldest = readers.keySet().iterator().next();
                release(eldest, readers.remove(eldest));
            }
            reader = new Reader(segment.index());
            readers.put(segment, reader);
        }
        return reader;
    }

    /** Returns a partition's directory entry, or empty if it has none or lookups skip the segment. */
    Optional<DirectoryEntry> find(int ordinal, PartitionKey key) throws IOException {
        return segments.find(ordinal).isEmpty()
                ? Optional.empty()
                : reader(segments.get(ordinal)).directory.find(key);
    }

    /** Returns the location of batch {@code i} of a slice. */
    BatchLocation batch(SegmentSlice slice, int i) throws IOException {
        Reader reader = reader(slice.segment());
        return reader.index.batch(reader.rows, slice.entry().firstRow() + i);
    }

    /** Visits the locations of all batches of a slice, including superseded ones. */
    public void forEachBatch(SegmentSlice slice, SegmentIndex.BatchVisitor visitor) throws IOException {
        Reader reader = reader(slice.segment());
        reader.index.forEachBatch(reader.rows, slice.entry(), visitor);
    }

    /** Reads and verifies a batch. The buffer is valid until the next read. */
    public ByteBuffer read(Segment segment, BatchRow batch) throws IOException {
        long position = batch.position();
        int size = batch.sizeBytes();

        releaseInPlace();
        Reader reader = reader(segment);
        if (reader.mapping == null) {
            retain(segment, reader);
        }
        int before = segment.isSorted() || segment.isCompacted() || position < EntryHeader.SIZE ? 0 : EntryHeader.SIZE;
        load(segment, reader, position - before, before + (size > LARGE_BYTES ? BatchHeader.SIZE : size));
        BatchLocation at = batch.location(reader.index.info().firstSegment());
        if ((before > 0 && !isIntactHeader()) || (size <= LARGE_BYTES && !at.isIntact(buffer, before))) {
            throw segment.file().corrupt(position, at.baseOffset(), at.lastOffset());
        }
        lsn = before > 0 ? EntryHeader.lsn(buffer, 0) : -1;
        if (size > LARGE_BYTES) {
            segment.file().retain();
            inPlace = segment.file();
            return BatchRun.readBatch(inPlace, at);
        }
        return buffer.position(before);
    }

    /**
     * Returns the LSN from the entry header of the batch read last. Returns -1 if there is no header, as in sorted
     * segments and in those that release 83ae5b0 compacted or rewrote.
     */
    long lsnOfEntry() {
        return lsn;
    }

    private boolean isIntactHeader() {
        return EntryHeader.logTag(buffer, 0) == logTag
                && EntryHeader.crcCoverage(buffer, 0) == EntryHeader.SIZE + BatchHeader.CRC_COVERED_FROM
                && EntryHeader.verifyCrc(buffer, 0, crc);
    }

    private void load(Segment segment, Reader reader, long position, int length) throws IOException {
        if (buffer.capacity() < length) {
            buffer = ByteBuffer.allocate(Math.max(length, Math.min(2 * length, LARGE_BYTES)));
        }
        buffer.clear().limit(length);
        if (length <= MAPPED_BYTES && reader.mapping.covers(position, length)) {
            reader.mapping.copy(position, buffer, 0, length);
        } else {
            segment.file().readFully(buffer, position);
            buffer.flip();
        }
    }

    private static void retain(Segment segment, Reader reader) throws IOException {
        segment.retainFile();
        try {
            reader.mapping = segment.mapping();
        } catch (IOException | RuntimeException e) {
            segment.file().release();
            throw e;
        }
    }

    /** Releases the files, so that deleting them frees their space. The batch read last remains valid. */
    public void releaseFiles() {
        readers.forEach(SegmentReaders::release);
    }

    private static void release(Segment segment, Reader reader) {
        if (reader.mapping != null) {
            reader.mapping = null;
            segment.file().release();
        }
    }

    private void releaseInPlace() {
        if (inPlace != null) {
            inPlace.release();
            inPlace = null;
        }
    }

    @Override
    public void close() {
        releaseInPlace();
        releaseFiles();
    }
}
