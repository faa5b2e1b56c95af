package io.braid.log.index;

import io.braid.log.disk.RangeReader;
import io.braid.log.disk.ReopeningReader;
import io.braid.log.disk.SegmentStore;
import io.braid.log.rows.Attributes;
import io.braid.log.rows.RowCursor;
import io.braid.log.rows.RowFile;
import io.braid.log.rows.Section;
import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The index file of a sealed segment, in either format. It holds one file descriptor. Each thread caches the pages
 * that it read last ({@link RowCursor#ofThread}), so ascending lookups cost about as much as a scan. Thread-safe; blocks. Lookups after {@link #close} fail with
 * {@link java.nio.channels.ClosedChannelException}.
 */
public final class SegmentIndex implements AutoCloseable {
    public interface Visitor {
        /** Returns false to stop. */
        boolean visit(DirectoryEntry entry) throws IOException;
    }

    /** A predicate that is false for a partition's older batches and true for its newer batches. */
    interface BatchTest {
        boolean holds(BatchRow batch, long argument);
    }

    private static final int NONE = -1;

    private final RowFile file;
    private final Directory directory;
    private final SegmentInfo info;
    private final long omittedBytes;
    /** Empty if the file does not store it. */
    private final TimeRange storedTimes;

    private volatile boolean closed;

    private SegmentIndex(RowFile file) throws IOException {
        this.file = file;
        Attributes tags = Attributes.read(file);
        this.info = readInfo(file, tags);
        this.omittedBytes = tags.get(IndexFormat.TAG_OMITTED_BYTES, info.rewrite() > 0 ? 0 : NONE);
        this.storedTimes = new TimeRange(
                tags.get(IndexFormat.TAG_OLDEST_MS, TimeRange.EMPTY.oldestMs()),
                tags.get(IndexFormat.TAG_NEWEST_MS, TimeRange.EMPTY.newestMs()));
        this.directory = file.section(IndexFormat.PACKED_PAGES, 1).isPresent()
                ? new PackedDirectory(file, tags, info.firstSegment())
                : new FixedDirectory(file, info.firstSegment());
    }

    /**
     * Opens a local index file and validates its header and size. Pages are verified when they are read.
     *
     * @throws CorruptIndexException if the contents are invalid, here or in any lookup; rebuild the file from its
     *     segment
     */
    public static SegmentIndex open(Path path) throws IOException {
        return open(SegmentStore.LOCAL, path, () -> {});
    }

    /**
     * Like {@link #open(Path)}, for a file in a store. Runs {@code onCorruption} on the reading thread whenever invalid contents are found.
     */
    public static SegmentIndex open(SegmentStore store, Path path, Runnable onCorruption) throws IOException {
        RangeReader reader = ReopeningReader.open(store, path);
        return open(path, reader, 0, reader.size(), onCorruption);
    }

    /**
     * Opens an index that is embedded in a file.
     *
     * @param reader the file; closed with the index, or if the index is invalid
     * @param start the position of the index
     * @param bytes the size of the index
     */
    public static SegmentIndex open(Path path, RangeReader reader, long start, long bytes, Runnable onCorruption)
            throws IOException {
        RowFile file = RowFile.open(path, reader, start, bytes, IndexFormat.MAGIC, IndexFormat.KNOWN, reason -> {
            onCorruption.run();
            return new CorruptIndexException(reason);
        });
        try {
            return new SegmentIndex(file);
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    private static SegmentInfo readInfo(RowFile file, Attributes tags) throws IOException {
        SegmentInfo info = new SegmentInfo(
                (int) tags.get(IndexFormat.TAG_FIRST_SEGMENT, -1),
                (int) tags.get(IndexFormat.TAG_LAST_SEGMENT, -1),
                tags.get(IndexFormat.TAG_FIRST_LSN, -1),
                tags.get(IndexFormat.TAG_END_LSN, -1),
                tags.get(IndexFormat.TAG_END_POSITION, -1),
                tags.get(IndexFormat.TAG_SEALED_MS, 0),
                (int) tags.get(IndexFormat.TAG_REWRITE, 0));
        if (info.firstSegment() < 0 || info.lastSegment() < info.firstSegment()) {
            throw file.corrupt("has no segment ordinals");
        }
        return info;
    }

    public SegmentInfo info() {
        return info;
    }

    /**
     * Returns the size of the batches that the segment has but the index omits, because their topics were deleted before it was
     * sealed. Rebuilt indexes and those of releases up to 0.4.0 do not store it.
     */
    public OptionalLong omittedBytes() {
        return omittedBytes < 0 ? OptionalLong.empty() : OptionalLong.of(omittedBytes);
    }

    /** Returns the number of partitions in the segment. */
    public int partitions() {
        return directory.size();
    }

    /** Returns the number of batches in the segment. */
    public int batches() {
        return directory.batches();
    }

    /** Returns the range of the batches' timestamps. Reads all batch rows unless the index is packed. */
    public TimeRange times() throws IOException {
        if (!storedTimes.equals(TimeRange.EMPTY)) {
            return storedTimes;
        }
        TimeRange times = TimeRange.EMPTY;
        RowCursor cursor = new RowCursor();
        for (int row = 0; row < batches(); row++) {
            times = times.with(batch(cursor, row).maxTimestamp());
        }
        return times;
    }

    /** Reads all LSN marks (255 per page). Returns {@link LsnMarks#NONE} if the file has none. */
    public LsnMarks marks() throws IOException {
        Optional<Section> section = file.section(IndexFormat.MARKS, IndexFormat.MARK_BYTES);
        if (section.isEmpty()) {
            return LsnMarks.NONE;
        }
        int size = (int) section.get().rows();
        long[] lsns = new long[size];
        long[] positions = new long[size];
        RowCursor cursor = new RowCursor();
        for (int row = 0; row < size; row++) {
            ByteBuffer mark = cursor.row(file, section.get(), row);
            lsns[row] = mark.getLong();
            positions[row] = mark.getLong();
        }
        return new LsnMarks(lsns, positions, size);
    }

    Directory directory() {
        return directory;
    }

    /** Returns a partition's directory entry. Reads at most one page of a packed index. */
    public Optional<DirectoryEntry> find(PartitionKey key) throws IOException {
        return directory.find(cursor(), key);
    }

    private RowCursor cursor() throws ClosedChannelException {
        if (closed) {
            throw new ClosedChannelException();
        }
        return RowCursor.ofThread();
    }

    /** Visits the directory entries in order of topic id (unsigned) and partition. */
    public void forEach(Visitor visitor) throws IOException {
        RowCursor cursor = cursor();
        for (int row = 0; row < directory.size(); row++) {
            if (!visitor.visit(directory.entry(cursor, row))) {
                return;
            }
        }
    }

    /** Returns whether the test holds for any partition. Tests them in key order, up to the first match. */
    public boolean anyMatch(Visitor test) throws IOException {
        boolean[] found = {false};
        forEach(entry -> {
            found[0] = test.visit(entry);
            return !found[0];
        });
        return found[0];
    }

    public interface BatchVisitor {
        /** Visits one batch. Its LSN is -1 if the index does not store it. */
        void visit(int row, BatchRow batch) throws IOException;
    }

    /** Visits a partition's batches in offset order. The cursor can be reused across calls. */
    public void forEachBatch(RowCursor cursor, DirectoryEntry entry, BatchVisitor visitor) throws IOException {
        for (int row = entry.firstRow(); row < entry.firstRow() + entry.batches(); row++) {
            visitor.visit(row, directory.batch(cursor, row));
        }
    }

    /** Returns whether the index stores the LSN of each batch. */
    public boolean hasLsns() {
        return directory.hasLsns();
    }

    /** Returns the key in a row of the directory. */
    public PartitionKey key(int row) throws IOException {
        return directory.entry(cursor(), row).key();
    }

    /** Returns the batch in a row. A directory entry's rows are {@code firstRow ... firstRow + batches - 1}. */
    public BatchLocation batch(int row) throws IOException {
        return batch(cursor(), row);
    }

    /** Like {@link #batch(int)}, with a reusable cursor. */
    public BatchLocation batch(RowCursor cursor, int row) throws IOException {
        return directory.batch(cursor, row).location(info.firstSegment());
    }

    public BatchRow row(int row) throws IOException {
        return directory.batch(RowCursor.ofThread(), row);
    }

    /** Returns the row of the newest batch with a base offset at or below {@code offset}, or -1. */
    public int floor(DirectoryEntry entry, long offset) throws IOException {
        int above = oldestWhere(entry, (batch, limit) -> batch.baseOffset() > limit, offset, guess(entry, offset));
        int floor = (above == NONE ? entry.firstRow() + entry.batches() : above) - 1;
        return floor < entry.firstRow() ? NONE : floor;
    }

    /** Returns the row of the oldest batch that ends at or after {@code offset}, or -1. */
    public int ceiling(DirectoryEntry entry, long offset) throws IOException {
        return oldestWhere(entry, (batch, limit) -> batch.lastOffset() >= limit, offset, guess(entry, offset));
    }

    /** Estimates the row of an offset, assuming that all batches hold the same number of offsets. */
    private static int guess(DirectoryEntry entry, long offset) {
        double part = (double) (offset - entry.firstOffset()) / (entry.lastOffset() - entry.firstOffset() + 1);
        return entry.firstRow() + (int) (Math.max(0, Math.min(1, part)) * (entry.batches() - 1));
    }

    /** Returns the row of the entry's oldest batch that passes the test, or -1. */
    int oldestWhere(DirectoryEntry entry, BatchTest test, long argument) throws IOException {
        return oldestWhere(entry, test, argument, entry.firstRow() + entry.batches() / 2);
    }

    /** Runs an exponential search from the guessed row, so that a good guess reads only one or two pages. */
    private int oldestWhere(DirectoryEntry entry, BatchTest test, long argument, int guess) throws IOException {
        int end = entry.firstRow() + entry.batches();
        int low = entry.firstRow();
        int high = end;
        int probe = guess;
        int step = 1;
        while (low < high) {
            if (test.holds(row(probe), argument)) {
                high = probe;
                probe = high - step;
            } else {
                low = probe + 1;
                probe = low + step - 1;
            }
            step = Math.min(step * 2, entry.batches());
            if (probe < low || probe >= high || high - low < 2 * step) {
                probe = (low + high) >>> 1;
            }
        }
        return low == end ? NONE : low;
    }

    /** Reads and verifies every page. */
    public void verify() throws IOException {
        file.verify();
    }

    /** Closes the file. The caller must ensure that no lookup is in progress. */
    @Override
    public void close() throws IOException {
        closed = true;
        directory.release();
        file.close();
    }
}
