package io.braid.log.segment;

import io.braid.log.disk.CorruptBatchException;
import io.braid.log.disk.SegmentGoneException;
import io.braid.protocol.records.FileSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A reference-counted segment file. It is opened on first use and closed when the log has dropped it and the last
 * reader has released it, so that responses in flight survive its deletion. Thread-safe.
 */
public final class SegmentFile implements FileSource {
    private static final int PIECE_BYTES = 256 << 10;

    /**
     * Reused per thread, because a discarded direct buffer holds its memory until the next garbage collection, which is
     * rare on a node that only serves reads.
     */
    private static final ThreadLocal<ByteBuffer> PIECES =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(PIECE_BYTES));

    private final boolean writable;
    private final RecentWrites recent = new RecentWrites();
    private volatile Path path;
    private volatile FileChannel channel;
    private volatile FileMapping mapping;
    /** The batches verified since the file was opened, or null as long as all data comes from this process's writes. */
    private volatile CheckedBatches checked;

    private final boolean missing;
    private int references = 1;

    private SegmentFile(Path path, boolean writable, boolean missing) {
        this.path = path;
        this.writable = writable;
        this.missing = missing;
    }

    /** Returns a file that Chronicle writes to. Its channel is writable. */
    public static SegmentFile active(Path path) {
        return new SegmentFile(path, true, false);
    }

    /** Returns a sealed file. Each batch is verified on its first read. */
    public static SegmentFile sealed(Path path) {
        SegmentFile file = new SegmentFile(path, false, false);
        file.distrust();
        return file;
    }

    /** Returns a placeholder for a file that is missing although its segment was not deleted. Every read fails. */
    public static SegmentFile missing(Path path) {
        return new SegmentFile(path, false, true);
    }

    /** Returns whether the file is missing although its segment was not deleted. */
    public boolean isMissing() {
        return missing;
    }

    /** Starts verifying each batch on its first read, because data may now come from disk. */
    public void distrust() {
        if (checked == null) {
            checked = new CheckedBatches();
        }
    }

    /**
     * Returns the verified batches, or null if none needs verification because this process wrote them and they are
     * still in memory.
     */
    public CheckedBatches checked() {
        return checked;
    }

    public Path path() {
        return path;
    }

    /** Renames the file. Open channels remain valid. */
    synchronized void move(Path target) throws IOException {
        Files.move(path, target);
        path = target;
    }

    /** Returns the open channel, reopening it if the interruption of a reading thread has closed it. */
    @Override
    public FileChannel channel() {
        FileChannel open = channel;
        return open != null && open.isOpen() ? open : open();
    }

    private synchronized FileChannel open() {
        if (channel != null && channel.isOpen()) {
            return channel;
        }
        try {
            channel = writable
                    ? FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)
                    : FileChannel.open(path, StandardOpenOption.READ);
            return channel;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Acquires a reference. Returns false if the file has been closed. */
    public synchronized boolean tryRetain() {
        if (references == 0) {
            return false;
        }
        references++;
        return true;
    }

    @Override
    public void retain() {
        if (!tryRetain()) {
            throw new IllegalStateException("segment file is closed: " + path);
        }
    }

    @Override
    public synchronized void release() {
        if (references == 0) {
            throw new IllegalStateException("segment file released too often: " + path);
        }
        if (--references == 0) {
            close();
        }
    }

    private void close() {
        if (mapping != null) {
            mapping.unmap();
            mapping = null;
        }
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Fills {@code target} from {@code position}. Blocks if the pages are not in memory. */
    public void readFully(ByteBuffer target, long position) throws IOException {
        FileChannel from = checkedChannel();
        long at = position;
        while (target.hasRemaining()) {
            int n = from.read(target, at);
            if (n < 0) {
                throw new CorruptBatchException(
                        path.getFileName() + " ends before position " + (at + target.remaining()));
            }
            at += n;
        }
    }

    /** Loads a range into the page cache in small chunks. Blocks. */
    public void load(long position, long length) throws IOException {
        for (long done = 0; done < length; ) {
            done += readPiece(position + done, length - done).limit();
        }
    }

    /**
     * Reads up to 256 KiB from the start of a range into a buffer that is valid until this thread's next call. Blocks.
     */
    public ByteBuffer readPiece(long position, long length) throws IOException {
        ByteBuffer piece = PIECES.get().clear().limit((int) Math.min(PIECE_BYTES, length));
        readFully(piece, position);
        return piece.flip();
    }

    /** Returns the tracker of this process's recent writes. */
    public RecentWrites recent() {
        return recent;
    }

    /**
     * Returns whether all pages of a range are in the page cache. Costs one mincore call and never causes a page fault.
     * The caller holds a reference.
     */
    public boolean resident(long position, int length) throws IOException {
        FileMapping mapped = mapping();
        return mapped.covers(position, length) && mapped.resident(position, length);
    }

    /**
     * Returns the file's memory mapping. The caller must hold a reference while it uses the mapping or any range of it.
     */
    public FileMapping mapping() throws IOException {
        FileMapping mapped = mapping;
        return mapped != null ? mapped : map();
    }

    private synchronized FileMapping map() throws IOException {
        if (mapping == null) {
            mapping = FileMapping.of(checkedChannel());
        }
        return mapping;
    }

    /** The open channel, as {@link #channel}; a file that was deleted before it was opened is a segment that is gone. */
    public FileChannel checkedChannel() throws IOException {
        try {
            return channel();
        } catch (UncheckedIOException e) {
            if (missing) {
                throw new CorruptBatchException(path.getFileName() + " is missing");
            }
            if (e.getCause() instanceof NoSuchFileException) {
                throw new SegmentGoneException(path.getFileName() + " was deleted");
            }
            throw e.getCause();
        }
    }
}
