package io.braid.log.rows;

import io.braid.log.disk.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Writes a {@link RowFile} under a temporary name, with all rows of all sections in order. {@link #commit} publishes it
 * atomically; without a commit, {@link #close} deletes it. Owned by one thread; blocks.
 */
public final class RowFileWriter implements AutoCloseable {
    private static final int BUFFERED_PAGES = 64;

    private final Path file;
    private final Path temporary;
    private final long stamp;
    private final List<Section> sections;
    private final FileChannel channel;
    /** The file position of the next write. */
    private long position;

    private final PageCrc crc = new PageCrc();
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFERED_PAGES * RowFileFormat.PAGE_BYTES);

    /** The number of the current page and its start in the buffer. */
    private int page;

    private int pageStart;
    private int section = -1;
    private long rowInSection;
    private boolean committed;

    /** The destination of a row file whose sections are not known yet. */
    public interface Target {
        RowFileWriter open(long magic, long stamp, List<Section> sections) throws IOException;

        static Target of(Path file) {
            return (magic, stamp, sections) -> new RowFileWriter(file, magic, stamp, sections);
        }
    }

    /**
     * Creates the temporary file {@code <file>.tmp} and writes the header.
     *
     * @param magic identifies the kind of file
     * @param stamp distinguishes this file's pages from those of other files
     * @param sections the sections in the order in which they will be written
     */
    public RowFileWriter(Path file, long magic, long stamp, List<Section> sections) throws IOException {
        this.file = file;
        this.temporary = file.resolveSibling(file.getFileName() + ".tmp");
        this.stamp = stamp;
        this.sections = place(sections);
        this.channel = DurableFiles.create(temporary);
        writeHeader(magic);
    }

    /**
     * Writes into a file that the caller owns and fsyncs. {@link #commit} only completes the rows, and {@link #close}
     * does nothing.
     *
     * @param at the position of the first page
     */
    public RowFileWriter(FileChannel into, long at, long magic, long stamp, List<Section> sections) {
        this.file = null;
        this.temporary = null;
        this.stamp = stamp;
        this.sections = place(sections);
        this.channel = into;
        this.position = at;
        writeHeader(magic);
    }

    private static List<Section> place(List<Section> sections) {
        if (sections.size() > RowFileFormat.MAX_SECTIONS) {
            throw new IllegalArgumentException(sections.size() + " sections");
        }
        List<Section> placed = new ArrayList<>(sections.size());
        long page = 1;
        for (Section section : sections) {
            placed.add(section.at(Math.toIntExact(page)));
            page += section.pages();
        }
        Math.toIntExact(page);
        return List.copyOf(placed);
    }

    private void writeHeader(long magic) {
        int headerBytes = RowFileFormat.FIRST_DESCRIPTOR + sections.size() * RowFileFormat.DESCRIPTOR_BYTES;
        buffer.putLong(magic).putShort(RowFileFormat.VERSION).putShort((short) headerBytes);
        buffer.putInt(RowFileFormat.PAGE_BYTES)
                .putInt(sections.size())
                .putInt(0)
                .putLong(stamp);
        for (Section described : sections) {
            buffer.putShort((short) described.type()).putShort((short) described.rowBytes());
            buffer.putShort((short) (described.required() ? 1 : 0)).putShort((short) 0);
            buffer.putInt(described.firstPage()).putInt((int) described.pages());
            buffer.putLong(described.rows()).putLong(0);
        }
    }

    /**
     * Returns a buffer positioned at the next row, which is zeroed. Write its fields relative to that position. Valid
     * until the next call.
     *
     * @throws IllegalStateException if all rows of all sections have been written
     */
    public ByteBuffer row() throws IOException {
        if (section < 0 || rowInSection == sections.get(section).rows()) {
            nextSection();
        }
        Section current = sections.get(section);
        int inPage = (int) (rowInSection % current.rowsPerPage());
        if (inPage == 0 && rowInSection > 0) {
            nextPage();
        }
        rowInSection++;
        return buffer.position(pageStart + inPage * current.rowBytes());
    }

    private void nextSection() throws IOException {
        do {
            if (++section == sections.size()) {
                throw new IllegalStateException("more rows written than declared");
            }
        } while (sections.get(section).rows() == 0);
        rowInSection = 0;
        nextPage();
    }

    private void nextPage() throws IOException {
        sealPage();
        page++;
        pageStart += RowFileFormat.PAGE_BYTES;
        if (pageStart == buffer.capacity()) {
            flush(pageStart);
            Arrays.fill(buffer.array(), (byte) 0);
            pageStart = 0;
        }
    }

    private void sealPage() {
        buffer.putInt(
                pageStart + RowFileFormat.PAYLOAD_BYTES,
                crc.of(stamp, page, buffer, pageStart, RowFileFormat.PAYLOAD_BYTES));
    }

    private void flush(int bytes) throws IOException {
        DurableFiles.write(channel, buffer.slice(0, bytes), position);
        position += bytes;
    }

    /**
     * Fsyncs the file, renames it over any older version, and fsyncs the directory.
     *
     * @return the file size in bytes
     * @throws IllegalStateException if rows are missing
     */
    public long commit() throws IOException {
        long missing = section < 0 ? 0 : sections.get(section).rows() - rowInSection;
        for (int later = section + 1; later < sections.size(); later++) {
            missing += sections.get(later).rows();
        }
        if (missing != 0) {
            throw new IllegalStateException(missing + " rows missing");
        }
        sealPage();
        flush(pageStart + RowFileFormat.PAGE_BYTES);
        long bytes = (page + 1L) * RowFileFormat.PAGE_BYTES;
        if (file == null) {
            return bytes;
        }
        channel.force(true);
        channel.close();
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        committed = true;
        DurableFiles.force(file.toAbsolutePath().getParent());
        return bytes;
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            channel.close();
            if (!committed) {
                Files.deleteIfExists(temporary);
            }
        }
    }
}
