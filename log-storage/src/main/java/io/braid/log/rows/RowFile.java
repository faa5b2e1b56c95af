package io.braid.log.rows;

import io.braid.log.disk.RangeReader;
import io.braid.log.disk.ReopeningReader;
import io.braid.log.disk.SegmentStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * An immutable file of row sections, stored in checksummed pages. Rows are read through {@link RowCursor}s; only the
 * header is kept on the heap. Thread-safe; blocks.
 */
public final class RowFile implements AutoCloseable {
    private static final int OPENING_PAGES = 4;

    /** The kernel is unlikely to evict a page within this time after a read. */
    private static final int RECENT_SECONDS = 60;

    private static final AtomicLong OPENED = new AtomicLong();

    /** Distinguishes the cached pages of this instance from all others in the process. */
    private final long id = OPENED.incrementAndGet();

    private final Path path;
    private final RangeReader reader;
    private final Function<String, ? extends IOException> corrupt;
    private final Map<Integer, Section> sections = new LinkedHashMap<>();
    /** The position of the first page. */
    private final long start;

    private final long fileBytes;
    private long stamp;

    /** The second in which a tracked lookup last read each page, or 0. Null before the first. Lost updates are harmless. */
    private volatile int[] readSeconds;

    private RowFile(
            Path path, RangeReader reader, long start, long bytes, Function<String, ? extends IOException> corrupt) {
        this.path = path;
        this.reader = reader;
        this.corrupt = corrupt;
        this.start = start;
        this.fileBytes = bytes;
    }

    /**
     * Opens a file and validates its header and size. Other pages are verified on every read.
     *
     * @param magic the expected kind of file
     * @param known the section types that the caller understands
     * @param damaged creates the exception for invalid contents from a reason that names the file
     */
    public static RowFile open(
            SegmentStore store,
            Path path,
            long magic,
            Set<Integer> known,
            Function<String, ? extends IOException> damaged)
            throws IOException {
        RangeReader reader = ReopeningReader.open(store, path);
        return open(path, reader, 0, reader.size(), magic, known, damaged);
    }

    /**
     * Like {@link #open(SegmentStore, Path, long, Set, Function)}, for rows that are embedded in a larger file.
     *
     * @param reader the file; closed with this object, or if the contents are invalid
     * @param start the position of the first page
     * @param bytes the total size of the pages
     */
    public static RowFile open(
            Path path,
            RangeReader reader,
            long start,
            long bytes,
            long magic,
            Set<Integer> known,
            Function<String, ? extends IOException> corrupt)
            throws IOException {
        try {
            RowFile file = new RowFile(path, reader, start, bytes, corrupt);
            file.readHeader(magic, known);
            return file;
        } catch (IOException | RuntimeException e) {
            reader.close();
            throw e;
        }
    }

    private void readHeader(long magic, Set<Integer> known) throws IOException {
        // The caller will need the next pages too, so load them from disk with the header.
        long first = Math.min(fileBytes, OPENING_PAGES * RowFileFormat.PAGE_BYTES);
        ByteBuffer header = ByteBuffer.allocate((int) Math.max(first, RowFileFormat.PAGE_BYTES));
        readFully(0, header);
        if (header.rewind().getLong() != magic) {
            throw corrupt("has the wrong magic number");
        }
        short version = header.getShort();
        if (version != RowFileFormat.VERSION) {
            throw corrupt(
                    "has format version " + version + ", but only version " + RowFileFormat.VERSION + " is supported");
        }
        header.getShort(); // the size of the header, which the number of sections implies
        int pageBytes = header.getInt();
        int count = header.getInt();
        header.getInt(); // reserved
        stamp = header.getLong();
        checkCrc(0, header, new PageCrc());

        if (pageBytes != RowFileFormat.PAGE_BYTES || count < 0 || count > RowFileFormat.MAX_SECTIONS) {
            throw corrupt("has an unknown page size or too many sections");
        }
        long pages = 1;
        for (int i = 0; i < count; i++) {
            pages += readDescriptor(header, pages, known);
        }
        if (fileBytes != pages * RowFileFormat.PAGE_BYTES) {
            throw corrupt("has " + fileBytes + " bytes instead of " + pages * RowFileFormat.PAGE_BYTES);
        }
    }

    private long readDescriptor(ByteBuffer header, long expectedPage, Set<Integer> known) throws IOException {
        int type = Short.toUnsignedInt(header.getShort());
        int rowBytes = Short.toUnsignedInt(header.getShort());
        boolean required = (header.getShort() & 1) != 0;
        header.getShort(); // reserved
        int firstPage = header.getInt();
        int pages = header.getInt();
        long rows = header.getLong();
        header.getLong(); // reserved
        if (rowBytes < 1
                || rowBytes > RowFileFormat.PAYLOAD_BYTES
                || rows < 0
                || rows > Integer.MAX_VALUE
                || firstPage != expectedPage
                || pages != RowFileFormat.pages(rows, rowBytes)) {
            throw corrupt("has an invalid section of type " + type);
        }
        if (required && !known.contains(type)) {
            throw corrupt("requires section type " + type + ", which this version does not support");
        }
        sections.put(type, new Section(type, rowBytes, required, firstPage, rows));
        return pages;
    }

    /** Returns the section of a type, if any, and checks that its rows have at least {@code minRowBytes}. */
    public Optional<Section> section(int type, int minRowBytes) throws IOException {
        Section section = sections.get(type);
        if (section != null && section.rowBytes() < minRowBytes) {
            throw corrupt("has rows of " + section.rowBytes() + " bytes in section type " + type);
        }
        return Optional.ofNullable(section);
    }

    /** Like {@link #section(int, int)}, but treats a missing section as corruption. */
    public Section requiredSection(int type, int minRowBytes) throws IOException {
        Section section = section(type, minRowBytes).orElse(null);
        if (section == null) {
            throw corrupt("has no section of type " + type);
        }
        return section;
    }

    /** Receives a buffer that is positioned at a row, and is valid only during the call. */
    public interface RowVisitor {
        void visit(ByteBuffer row) throws IOException;
    }

    /** Visits the rows of a section in order. An absent section has none. */
    public void forEachRow(int type, int minRowBytes, RowVisitor visitor) throws IOException {
        Optional<Section> section = section(type, minRowBytes);
        if (section.isPresent()) {
            forEachRow(section.get(), visitor);
        }
    }

    public void forEachRow(Section section, RowVisitor visitor) throws IOException {
        RowCursor cursor = new RowCursor();
        for (int row = 0; row < section.rows(); row++) {
            visitor.visit(cursor.row(this, section, row));
        }
    }

    /** Returns a nonzero number that identifies a page of this instance. */
    long pageKey(int page) {
        return id << 32 | page;
    }

    /** Unlike {@link #pageKey}, does not depend on the files opened earlier, so that cache misses are repeatable. */
    int pageHash(int page) {
        return (int) ((((long) path.hashCode() << 32 | page) * 0x9E3779B97F4A7C15L) >>> 40);
    }

    /** Returns whether a page of a local file was read so recently that another read should not block. */
    boolean isRecent(int page, int second) {
        int[] seconds = readSeconds;
        return seconds != null && seconds[page] != 0 && second - seconds[page] < RECENT_SECONDS;
    }

    /** Returns whether reading a page would make it {@linkplain #isRecent recent}. */
    boolean needsRead(int page, int second) {
        return reader instanceof ReopeningReader && !isRecent(page, second);
    }

    void onRead(int page, int second) {
        if (reader instanceof ReopeningReader) {
            int[] seconds = readSeconds;
            if (seconds == null) {
                seconds = new int[(int) (fileBytes / RowFileFormat.PAGE_BYTES)];
                readSeconds = seconds;
            }
            seconds[page] = second;
        }
    }

    void readPage(int page, ByteBuffer into, PageCrc crc) throws IOException {
        readFully((long) page * RowFileFormat.PAGE_BYTES, into);
        checkCrc(page, into, crc);
    }

    private void checkCrc(int page, ByteBuffer buffer, PageCrc crc) throws IOException {
        int expected = buffer.getInt(RowFileFormat.PAYLOAD_BYTES);
        if (crc.of(stamp, page, buffer, 0, RowFileFormat.PAYLOAD_BYTES) != expected) {
            throw corrupt("has a checksum mismatch in page " + page);
        }
    }

    private void readFully(long position, ByteBuffer into) throws IOException {
        into.clear();
        if (!reader.read(into, start + position)) {
            throw corrupt("ends within a page");
        }
    }

    /** Returns the exception that reports this file as corrupt. */
    public IOException corrupt(String reason) {
        return corrupt.apply(path + " " + reason);
    }

    public long fileBytes() {
        return fileBytes;
    }

    /** Reads and verifies every page. */
    public void verify() throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(RowFileFormat.PAGE_BYTES);
        PageCrc crc = new PageCrc();
        for (int page = 0; page < fileBytes / RowFileFormat.PAGE_BYTES; page++) {
            readPage(page, buffer, crc);
        }
    }

    @Override
    public void close() throws IOException {
        reader.close();
    }
}
