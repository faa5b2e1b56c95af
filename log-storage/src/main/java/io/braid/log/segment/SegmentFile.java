package io.braid.log.segment;

import io.braid.log.disk.CorruptBatchException;
import io.braid.log.disk.LocalFile;
import io.braid.log.disk.RangeReader;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.disk.SegmentStore;
import io.braid.protocol.records.FileSource;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.OptionalLong;

/**
 * A reference-counted segment file. It is opened on first use and closed when the log has dropped it and the last
 * reader has released it, so that responses in flight survive its deletion. Thread-safe.
 *
 * <p>Data is read through a {@link RangeReader}. If that is a {@link LocalFile}, the file can also be mapped and sent with
 * sendfile. A file that this process has appended to keeps its local reader after it is sealed.
 */
public final class SegmentFile implements FileSource {
    private static final int PIECE_BYTES = 256 << 10;

    /**
     * Reused per thread, because a discarded direct buffer holds its memory until the next garbage collection, which is
     * rare on a node that only serves reads.
     */
    private static final ThreadLocal<ByteBuffer> PIECES =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(PIECE_BYTES));

    private final SegmentStore store;
    private final boolean writable;
    private final RecentWrites recent = new RecentWrites();
    private volatile Path path;
    private volatile RangeReader reader;
    private volatile FileMapping mapping;
    private volatile boolean suspect;

    private final Object forcing = new Object();
    private IOException forceFailure; // guarded by forcing

    private final boolean missing;
    private int references = 1;

    private SegmentFile(SegmentStore store, Path path, boolean writable, boolean missing) {
        this.store = store;
        this.path = path;
        this.writable = writable;
        this.missing = missing;
    }

    /** Returns a file that Chronicle writes to. Its channel is writable. */
    public static SegmentFile active(SegmentStore store, Path path) {
        return new SegmentFile(store, path, true, false);
    }

    public static SegmentFile sealed(SegmentStore store, Path path) {
        return new SegmentFile(store, path, false, false);
    }

    /** Returns a placeholder for a file that is missing although its segment was not deleted. Every read fails. */
    public static SegmentFile missing(SegmentStore store, Path path) {
        return new SegmentFile(store, path, false, true);
    }

    /** Returns whether the file is missing although its segment was not deleted. */
    public boolean isMissing() {
        return missing;
    }

    /** Requests a check of the entire file, because a read has found corruption or failed. */
    public void suspect() {
        suspect = true;
    }

    public boolean isSuspect() {
        return suspect;
    }

    public void clearSuspicion() {
        suspect = false;
    }

    public Path path() {
        return path;
    }

    /** Returns the store that opens this segment and its index. */
    public SegmentStore store() {
        return store;
    }

    /** Returns the exception for corrupt bytes. Marks the file as suspect, and makes an archived segment's next read use the store. */
    public CorruptBatchException corrupt(String message) {
        return corrupt(new CorruptBatchException(message));
    }

    /** Like {@link #corrupt(String)}, for a batch with known offsets. */
    public CorruptBatchException corrupt(long position, long baseOffset, long lastOffset) {
        return corrupt(new CorruptBatchException(
                baseOffset, lastOffset, path.getFileName() + " has no valid batch at position " + position));
    }

    private CorruptBatchException corrupt(CorruptBatchException corrupt) {
        suspect();

        try {
            store.discardCopy();
        } catch (IOException e) {
            corrupt.addSuppressed(e);
        }
        return corrupt;
    }

    /** Renames the file. Open channels remain valid. */
    synchronized void move(Path target) throws IOException {
        Files.move(path, target);
        path = target;
    }

    /**
     * Returns the shared reader, which callers must not close.
     *
     * @throws SegmentDeletedException if the file was deleted before it was opened
     * @throws CorruptBatchException if the file is {@linkplain #isMissing missing}
     */
    public RangeReader reader() throws IOException {
        try {
            return openReader();
        } catch (IOException e) {
            suspect();
            if (missing) {
                throw new CorruptBatchException(path.getFileName() + " is missing");
            }
            if (e instanceof NoSuchFileException) {
                throw new SegmentDeletedException(path.getFileName() + " was deleted");
            }
            throw e;
        }
    }

    private RangeReader openReader() throws IOException {
        RangeReader current = reader;
        return isUsable(current) ? current : reopen();
    }

    /** Returns whether the reader is open. Interrupting a reading thread closes a local file's channel. */
    private static boolean isUsable(RangeReader reader) {
        return reader instanceof LocalFile local ? local.channel().isOpen() : reader != null;
    }

    private synchronized RangeReader reopen() throws IOException {
        if (!isUsable(reader)) {
            reader = writable ? LocalFile.openWritable(path) : store.open(path);
        }
        return reader;
    }

    /** Returns whether ranges of the file can be sent with sendfile. */
    public boolean isLocal() throws IOException {
        return reader() instanceof LocalFile;
    }

    /** Returns the channel for sendfile and for the active segment's writer. The file must be {@linkplain #isLocal local}. */
    @Override
    public FileChannel channel() {
        try {
            return ((LocalFile) openReader()).channel();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Fsyncs the data of a file that was appended to. */
    public void force() throws IOException {
        force(OptionalLong.empty());
    }

    /**
     * Fails permanently after its first failure. Linux reports a failed writeback only once and marks the pages as clean,
     * so the fsync of another thread would succeed without writing them.
     */
    private void force(OptionalLong size) throws IOException {
        synchronized (forcing) {
            if (forceFailure != null) {
                throw new IOException("an earlier fsync of " + path.getFileName() + " failed", forceFailure);
            }
            try {
                msync();
                FileChannel channel = channel();
                if (size.isPresent() && channel.size() > size.getAsLong()) {
                    channel.truncate(size.getAsLong());
                }
                channel.force(size.isPresent());
            } catch (IOException e) {
                forceFailure = e instanceof ClosedChannelException ? null : e;
                throw e;
            }
        }
    }

    /**
     * Writes a range again with its current contents, so that the next fsync includes it. After a failed fsync, even in an
     * earlier process, the page cache returns data that the disk lacks.
     */
    public void rewrite(long from, long to) throws IOException {
        ByteBuffer piece = PIECES.get();
        for (long at = from; at < to; at += piece.limit()) {
            piece.clear().limit((int) Math.min(piece.capacity(), to - at));
            reader().read(piece, at);
            for (piece.flip(); piece.hasRemaining(); ) {
                channel().write(piece, at + piece.position());
            }
            if (piece.limit() == 0) {
                throw new EOFException(path.getFileName() + " ends at " + at + " instead of " + to);
            }
        }
    }

    /** Removes everything after {@code size} from a file that was appended to, and fsyncs its data and metadata. */
    void truncateAndForce(long size) throws IOException {
        force(OptionalLong.of(size));
    }

    private void msync() throws IOException {
        if (!FileMapping.needsMsync(path)) {
            return;
        }
        FileMapping kept = mapping();
        FileMapping mapped = kept != FileMapping.NONE
                ? kept
                : FileMapping.of(path, channel(), new MappingBudget(1), true)
                        .orElseThrow(() -> new IOException("cannot map " + path + " to flush it"));
        try {
            mapped.msync();
        } finally {
            if (mapped != kept) {
                mapped.unmap();
            }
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
            if (reader != null) {
                reader.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Fills {@code target} from {@code position}. Blocks if the pages are not in memory. */
    public void readFully(ByteBuffer target, long position) throws IOException {
        long end = position + target.remaining();
        RangeReader open = reader();
        boolean complete = false;
        try {
            complete = open.read(target, position);
        } finally {
            if (!complete && isUsable(open)) {
                suspect();
            }
        }
        if (!complete) {
            throw new CorruptBatchException(path.getFileName() + " ends before position " + end);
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
     * Returns the file's memory mapping, which covers nothing if the file is not local or the {@link MappingBudget} is
     * exhausted. Once it covers a range, later calls return the same mapping. The caller must hold a reference while it
     * uses the mapping or any range of it.
     */
    public FileMapping mapping() throws IOException {
        FileMapping mapped = mapping;
        return mapped != null ? mapped : map();
    }

    /** Returns whether {@link #mapping} needs no system call. */
    public boolean isMapped() {
        return mapping != null;
    }

    private synchronized FileMapping map() throws IOException {
        if (mapping == null) {
            mapping = reader() instanceof LocalFile local
                    ? FileMapping.of(path, local.channel(), MappingBudget.PROCESS, writable)
                            .orElse(null)
                    : FileMapping.NONE;
        }
        return mapping == null ? FileMapping.NONE : mapping;
    }
}
