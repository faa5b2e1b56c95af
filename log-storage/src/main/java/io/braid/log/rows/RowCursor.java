package io.braid.log.rows;

import io.braid.log.disk.IoSupplier;
import io.braid.log.state.WouldBlockException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;

/** Reads rows of {@link RowFile}s and caches the last page. Owned by one thread; blocks. */
public final class RowCursor {
    /** The number of pages in the cursor of a thread: enough for a walk through dozens of files at once. */
    private static final int THREAD_PAGES = 128;

    private static final ThreadLocal<RowCursor> OF_THREAD = ThreadLocal.withInitial(() -> new RowCursor(THREAD_PAGES));

    private static final int UNTRACKED = 0;

    /** A direct-mapped cache, whose pages are allocated on first use. */
    private final Page[] pages;

    /** The time of the thread's current {@link #tracked} lookup, or UNTRACKED. */
    private int trackedSecond = UNTRACKED;

    private boolean mayBlock = true;

    private static final class Page {
        final ByteBuffer bytes = ByteBuffer.allocate(RowFileFormat.PAGE_BYTES);
        final PageCrc crc = new PageCrc();
        /** Identifies the file and the page number; 0 if the bytes are invalid. */
        long key;
    }

    public RowCursor() {
        this(1);
    }

    private RowCursor(int cachedPages) {
        pages = new Page[cachedPages];
    }

    /**
     * Returns the calling thread's cursor, which caches many pages, so that repeated and ascending lookups neither
     * allocate nor read. All code on the thread shares it: read a row's fields immediately after seeking.
     */
    public static RowCursor ofThread() {
        return OF_THREAD.get();
    }

    /**
     * Runs a lookup, and notes the pages that it reads. If it must not block, it may read only the pages that such a lookup
     * has read recently, which are almost certainly in the page cache.
     *
     * @param nowNs a monotonic time
     * @throws WouldBlockException if it needs another page
     */
    public static <T> T tracked(long nowNs, boolean mayBlock, IoSupplier<T> lookup) throws IOException {
        RowCursor thread = ofThread();
        thread.trackedSecond = (int) TimeUnit.NANOSECONDS.toSeconds(nowNs) | 1;
        thread.mayBlock = mayBlock;
        try {
            return lookup.get();
        } finally {
            thread.trackedSecond = UNTRACKED;
            thread.mayBlock = true;
        }
    }

    /** Ends a {@link #tracked} lookup of this thread that must not block. */
    public static void requireBlocking() throws WouldBlockException {
        if (!ofThread().mayBlock) {
            throw new WouldBlockException();
        }
    }

    /**
     * Returns a buffer that is positioned at a zero-based row of a section, and is valid until this cursor moves again.
     * Reads and verifies the row's page unless it is cached.
     */
    public ByteBuffer row(RowFile file, Section section, long row) throws IOException {
        if (row < 0 || row >= section.rows()) {
            throw file.corrupt("has no row " + row + " in section type " + section.type());
        }
        int perPage = section.rowsPerPage();
        return load(file, section.firstPage() + (int) row / perPage).position((int) row % perPage * section.rowBytes());
    }

    /** Returns a zero-based page of a section. The bytes are valid until this cursor moves again. */
    public byte[] page(RowFile file, Section section, int number) throws IOException {
        return load(file, section.firstPage() + number).array();
    }

    private ByteBuffer load(RowFile file, int number) throws IOException {
        long key = file.pageKey(number);
        int slot = file.pageHash(number) & (pages.length - 1);
        if (pages[slot] == null) {
            pages[slot] = new Page();
        }
        Page cached = pages[slot];
        // A hit in this cache does not keep the page in the page cache for other threads.
        if (cached.key != key || (trackedSecond != UNTRACKED && mayBlock && file.needsRead(number, trackedSecond))) {
            int second = ofThread().trackedSecond;
            if (second != UNTRACKED && !file.isRecent(number, second)) {
                requireBlocking();
            }
            cached.key = 0;
            file.readPage(number, cached.bytes, cached.crc);
            cached.key = key;
            if (second != UNTRACKED) {
                file.onRead(number, second);
            }
        }
        return cached.bytes;
    }
}
