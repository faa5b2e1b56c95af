package io.braid.log.index;

import io.braid.log.rows.Attributes;
import io.braid.log.rows.RowCursor;
import io.braid.log.rows.RowFile;
import io.braid.log.rows.Section;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;

/**
 * The index file of a sealed segment, read through the page cache: no heap per partition, one file descriptor. Any
 * thread;
 * blocks. Lookups after {@link #close} fail with {@link java.nio.channels.ClosedChannelException}.
 */
public final class SegmentIndex implements AutoCloseable {
    /** Visits directory entries. */
    public interface Visitor {
        /** Returns false to stop. */
        boolean visit(DirectoryEntry entry) throws IOException;
    }

    /** A test that holds for the newer batches of a partition and not for its older ones. */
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
     * Opens an index file and checks header and size; its pages are checked when read.
     *
     * @throws CorruptIndexException for contents that cannot be used, here and in every lookup: rebuild the file from
     *     its segment
     */
    public static SegmentIndex open(Path path) throws IOException {
        return open(path, () -> {});
    }

    /** As {@link #open(Path)}; {@code onDamage} is told, on the thread that reads, whenever contents cannot be used. */
    public static SegmentIndex open(Path path, Runnable onDamage) throws IOException {
        return of(RowFile.open(path, IndexFormat.MAGIC, IndexFormat.KNOWN, damaged(onDamage)));
    }

    /**
     * Opens an index that is a part of a file.
     *
     * @param channel of the file; closed with the index, or when it cannot be used
     * @param start where it begins
     * @param bytes of the index
     */
    public static SegmentIndex open(Path path, FileChannel channel, long start, long bytes, Runnable onDamage)
            throws IOException {
        return of(RowFile.open(path, channel, start, bytes, IndexFormat.MAGIC, IndexFormat.KNOWN, damaged(onDamage)));
    }

    private static Function<String, CorruptIndexException> damaged(Runnable onDamage) {
        return reason -> {
            onDamage.run();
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
            throw file.damaged("has no segment ordinals");
        }
        return info;
    }

    public SegmentInfo info() {
        return info;
    }

    /** Number of partitions in the segment. */
    public int partitions() {
        return directory.size();
    }

    /** Number of batches in the segment. */
    public int batches() {
        return (int) batches.rows();
    }

    /** Where to find entries by LSN; {@link LsnMarks#NONE} in a file that has none. Reads them all, 255 a page. */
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

    public long fileBytes() {
        return file.fileBytes();
    }

    Directory directory() {
        return directory;
    }

    /** What the segment holds of a partition. Reads one page for each level of the directory, three as a rule. */
    public Optional<DirectoryEntry> find(long idMsb, long idLsb, int partition) throws IOException {
        return find(new RowCursor(), new PartitionKey(idMsb, idLsb, partition));
    }

    Optional<DirectoryEntry> find(RowCursor cursor, PartitionKey key) throws IOException {
        return directory.find(cursor, key);
    }

    /** Visits the directory in order of topic id (unsigned), partition. */
    public void forEach(Visitor visitor) throws IOException {
        RowCursor cursor = new RowCursor();
        for (int row = 0; row < directory.size(); row++) {
            if (!visitor.visit(directory.entry(cursor, row))) {
                return;
            }
        }
    }

    /** Visits batches. */
    public interface BatchVisitor {
        /**
         * Called for each.
         *
         * @param lsn of its entry, -1 where the index does not say
         * @param offsets how many it has
         */
        void visit(int row, long lsn, long baseOffset, long offsets, long position, int size) throws IOException;
    }

    /** Visits the batches of a partition, by ascending offsets; a cursor serves for many. */
    public void forEachBatch(RowCursor cursor, DirectoryEntry entry, BatchVisitor visitor) throws IOException {
        for (int row = entry.firstRow(); row < entry.firstRow() + entry.batches(); row++) {
            seek(cursor, row);
            long base = baseOffset(cursor);
            int size = cursor.getInt(IndexFormat.BATCH_SIZE);
            visitor.visit(row, lsn(cursor), base, lastOffset(cursor) - base + 1, position(cursor), size);
        }
    }

    /** Whether it knows the LSNs of the batches' entries. */
    public boolean hasLsns() {
        return batches.rowBytes() >= IndexFormat.BATCH_WITH_LSN_BYTES;
    }

    /** Key of the partition {@code row} of the directory. */
    public PartitionKey key(int row) throws IOException {
        DirectoryEntry entry = directory.entry(new RowCursor(), row);
        return new PartitionKey(entry.topicIdMsb(), entry.topicIdLsb(), entry.partition());
    }

    /** Batch {@code row} of the file; the rows of an entry are {@code firstRow ... firstRow + batches - 1}. */
    public BatchLocation batch(int row) throws IOException {
        return batch(new RowCursor(), row);
    }

    /** The same with a cursor that serves for many. */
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

    /** LSN of the batch's entry, -1 where the index does not say. */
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

    /** Row of the newest batch with a base offset at or below {@code offset}, or -1. */
    public int floor(DirectoryEntry entry, long offset) throws IOException {
        return floor(new RowCursor(), entry, offset);
    }

    int floor(RowCursor cursor, DirectoryEntry entry, long offset) throws IOException {
        int above =
                oldestWhere(cursor, entry, (batch, limit) -> baseOffset(batch) > limit, offset, guess(entry, offset));
        int floor = (above == NONE ? entry.firstRow() + entry.batches() : above) - 1;
        return floor < entry.firstRow() ? NONE : floor;
    }

    /** Row of the oldest batch that ends at or after {@code offset}, or -1. */
    int ceiling(RowCursor cursor, DirectoryEntry entry, long offset) throws IOException {
        return oldestWhere(cursor, entry, (batch, limit) -> lastOffset(batch) >= limit, offset, guess(entry, offset));
    }

    /** Where a batch would be if all held the same number of offsets. */
    private static int guess(DirectoryEntry entry, long offset) {
        double part = (double) (offset - entry.firstOffset()) / (entry.lastOffset() - entry.firstOffset() + 1);
        return entry.firstRow() + (int) (Math.max(0, Math.min(1, part)) * (entry.batches() - 1));
    }

    /** Row of the oldest batch of an entry that passes the test, or -1. */
    int oldestWhere(RowCursor cursor, DirectoryEntry entry, BatchTest test, long argument) throws IOException {
        return oldestWhere(cursor, entry, test, argument, entry.firstRow() + entry.batches() / 2);
    }

    /**
     * Binary search that begins at a guess and strays from it by doubling steps, so that a good one costs a page or
     * two.
     */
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

    /** Reads and checks every page. */
    public void verify() throws IOException {
        file.verify();
    }

    /** Closes the file. Whoever shares the index sees to it that no lookup is under way. */
    @Override
    public void close() throws IOException {
        file.close();
    }
}
