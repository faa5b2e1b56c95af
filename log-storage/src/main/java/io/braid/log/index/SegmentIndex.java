package io.braid.log.index;

import io.braid.log.disk.RangeReader;
import io.braid.log.disk.SegmentStore;
import io.braid.log.rows.Attributes;
import io.braid.log.rows.RowCursor;
import io.braid.log.rows.RowFile;
import io.braid.log.rows.Section;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;

/**
 * The index file of a sealed segment, read through the page cache. It holds one file descriptor, and its heap use does
 * not grow with the number of partitions. Thread-safe; blocks. Lookups after {@link #close} fail with
 * {@link java.nio.channels.ClosedChannelException}.
 */
public final class SegmentIndex implements AutoCloseable {
    public interface Visitor {
        /** Returns false to stop. */
        boolean visit(DirectoryEntry entry) throws IOException;
    }

    /** A predicate that is false for a partition's older batches and true for its newer batches. */
    interface BatchTest {
        boolean holds(RowCursor batch, long argument);
    }

    private static final int NONE = -1;

    private final RowFile file;
    private final Section batches;
    private final Directory directory;
    private final SegmentInfo info;

    private SegmentIndex(RowFile file) throws IOException {
        this.file = file;
        this.info = readInfo(file);
        this.batches = file.requiredSection(IndexFormat.BATCHES, IndexFormat.BATCH_BYTES);
        this.directory = new Directory(file, info.firstSegment(), batches.rows());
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
        return of(RowFile.open(store, path, IndexFormat.MAGIC, IndexFormat.KNOWN, corrupt(onCorruption)));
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
        return of(
                RowFile.open(path, reader, start, bytes, IndexFormat.MAGIC, IndexFormat.KNOWN, corrupt(onCorruption)));
    }

    private static Function<String, CorruptIndexException> corrupt(Runnable onCorruption) {
        return reason -> {
            onCorruption.run();
            return new CorruptIndexException(reason);
        };
    }

    private static SegmentIndex of(RowFile file) throws IOException {
        try {
            return new SegmentIndex(file);
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    private static SegmentInfo readInfo(RowFile file) throws IOException {
        Attributes tags = Attributes.read(file);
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

    /** Returns the number of partitions in the segment. */
    public int partitions() {
        return directory.size();
    }

    /** Returns the number of batches in the segment. */
    public int batches() {
        return (int) batches.rows();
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
            cursor.seek(file, section.get(), row);
            lsns[row] = cursor.getLong(IndexFormat.MARK_LSN);
            positions[row] = cursor.getLong(IndexFormat.MARK_POSITION);
        }
        return new LsnMarks(lsns, positions, size);
    }

    Directory directory() {
        return directory;
    }

    /** Returns a partition's directory entry. Reads one page per directory level, typically three. */
    public Optional<DirectoryEntry> find(long idMsb, long idLsb, int partition) throws IOException {
        return find(new RowCursor(), new PartitionKey(idMsb, idLsb, partition));
    }

    Optional<DirectoryEntry> find(RowCursor cursor, PartitionKey key) throws IOException {
        return directory.find(cursor, key);
    }

    /** Visits the directory entries in order of topic id (unsigned) and partition. */
    public void forEach(Visitor visitor) throws IOException {
        RowCursor cursor = new RowCursor();
        for (int row = 0; row < directory.size(); row++) {
            if (!visitor.visit(directory.entry(cursor, row))) {
                return;
            }
        }
    }

    public interface BatchVisitor {
        /**
         * Visits one batch.
         *
         * @param lsn the LSN of its entry, or -1 if the index does not store it
         * @param offsets the number of offsets in the batch
         */
        void visit(int row, long lsn, long baseOffset, long offsets, long position, int size) throws IOException;
    }

    /** Visits a partition's batches in offset order. The cursor can be reused across calls. */
    public void forEachBatch(RowCursor cursor, DirectoryEntry entry, BatchVisitor visitor) throws IOException {
        for (int row = entry.firstRow(); row < entry.firstRow() + entry.batches(); row++) {
            seek(cursor, row);
            long base = baseOffset(cursor);
            int size = cursor.getInt(IndexFormat.BATCH_SIZE);
            visitor.visit(row, lsn(cursor), base, lastOffset(cursor) - base + 1, position(cursor), size);
        }
    }

    /** Returns whether the index stores the LSN of each batch. */
    public boolean hasLsns() {
        return batches.rowBytes() >= IndexFormat.BATCH_WITH_LSN_BYTES;
    }

    /** Returns the key in a row of the directory. */
    public PartitionKey key(int row) throws IOException {
        DirectoryEntry entry = directory.entry(new RowCursor(), row);
        return new PartitionKey(entry.topicIdMsb(), entry.topicIdLsb(), entry.partition());
    }

    /** Returns the batch in a row. A directory entry's rows are {@code firstRow ... firstRow + batches - 1}. */
    public BatchLocation batch(int row) throws IOException {
        return batch(new RowCursor(), row);
    }

    /** Like {@link #batch(int)}, with a reusable cursor. */
    public BatchLocation batch(RowCursor cursor, int row) throws IOException {
        cursor.seek(file, batches, row);
        return new BatchLocation(
                info.firstSegment(),
                position(cursor),
                cursor.getInt(IndexFormat.BATCH_SIZE),
                baseOffset(cursor),
                lastOffset(cursor),
                cursor.getInt(IndexFormat.BATCH_LEADER_EPOCH),
                cursor.getLong(IndexFormat.BATCH_MAX_TIMESTAMP));
    }

    void seek(RowCursor cursor, int row) throws IOException {
        cursor.seek(file, batches, row);
    }

    /** Returns the LSN of the batch's entry, or -1 if the index does not store it. */
    long lsn(RowCursor batch) {
        return hasLsns() ? batch.getLong(IndexFormat.BATCH_LSN) : -1;
    }

    static long baseOffset(RowCursor batch) {
        return batch.getLong(IndexFormat.BATCH_BASE_OFFSET);
    }

    static long lastOffset(RowCursor batch) {
        return baseOffset(batch) + batch.getInt(IndexFormat.BATCH_LAST_OFFSET_DELTA);
    }

    static long position(RowCursor batch) {
        return Integer.toUnsignedLong(batch.getInt(IndexFormat.BATCH_POSITION));
    }

    /** Returns the row of the newest batch with a base offset at or below {@code offset}, or -1. */
    public int floor(DirectoryEntry entry, long offset) throws IOException {
        return floor(new RowCursor(), entry, offset);
    }

    int floor(RowCursor cursor, DirectoryEntry entry, long offset) throws IOException {
        int above =
                oldestWhere(cursor, entry, (batch, limit) -> baseOffset(batch) > limit, offset, guess(entry, offset));
        int floor = (above == NONE ? entry.firstRow() + entry.batches() : above) - 1;
        return floor < entry.firstRow() ? NONE : floor;
    }

    /** Returns the row of the oldest batch that ends at or after {@code offset}, or -1. */
    int ceiling(RowCursor cursor, DirectoryEntry entry, long offset) throws IOException {
        return oldestWhere(cursor, entry, (batch, limit) -> lastOffset(batch) >= limit, offset, guess(entry, offset));
    }

    /** Estimates the row of an offset, assuming that all batches hold the same number of offsets. */
    private static int guess(DirectoryEntry entry, long offset) {
        double part = (double) (offset - entry.firstOffset()) / (entry.lastOffset() - entry.firstOffset() + 1);
        return entry.firstRow() + (int) (Math.max(0, Math.min(1, part)) * (entry.batches() - 1));
    }

    /** Returns the row of the entry's oldest batch that passes the test, or -1. */
    int oldestWhere(RowCursor cursor, DirectoryEntry entry, BatchTest test, long argument) throws IOException {
        return oldestWhere(cursor, entry, test, argument, entry.firstRow() + entry.batches() / 2);
    }

    /** Runs an exponential search from the guessed row, so that a good guess reads only one or two pages. */
    private int oldestWhere(RowCursor cursor, DirectoryEntry entry, BatchTest test, long argument, int guess)
            throws IOException {
        int end = entry.firstRow() + entry.batches();
        int low = entry.firstRow();
        int high = end;
        int probe = guess;
        int step = 1;
        while (low < high) {
            seek(cursor, probe);
            if (test.holds(cursor, argument)) {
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
        file.close();
    }
}
