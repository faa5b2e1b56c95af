package io.braid.log.read;

import io.braid.log.disk.CorruptBatchException;
import io.braid.log.index.SegmentIndex;
import io.braid.log.segment.Segment;
import io.braid.log.sorted.SortedFile;
import io.braid.protocol.memory.MemoryShare;
import java.io.IOException;
import java.lang.ref.SoftReference;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Caches the append order of the batches in sorted segments, as one {@link LsnWindow} per range of LSNs. Building a
 * window requires a pass over the segment's entire index, so a window covers many responses and is kept for later
 * readers. The cache has a size limit, and windows are dropped earlier under memory pressure. Thread-safe; blocks.
 */
public final class SortedWindows {
    /** The number of maximum-size windows that fit in the cache, and thus of logs that can be read in turn. */
    private static final int READERS = 16;

    private static final int MIN_BATCHES = 1 << 12;
    private static final int MAX_BATCHES = 1 << 18;

    /** The cache shared by all readers in this process. */
    static final SortedWindows SHARED = ofProcess();

    /** The segment is weakly referenced, so that the cache does not retain a node that has stopped. */
    private record Held(
            WeakReference<Segment> segment, long fromLsn, long endLsn, long bytes, SoftReference<LsnWindow> window) {
        boolean has(Segment of, long lsn) {
            return segment.refersTo(of) && fromLsn <= lsn && lsn < endLsn;
        }
    }

    private final int maxBatches;
    private final long maxBytes;

    /** Ordered from least to most recently used. */
    private final List<Held> all = new ArrayList<>();

    private long bytes;
    private long builtCount;

    /**
     * Creates a cache.
     *
     * @param maxBatches the maximum number of batches per window, at least 2
     * @param maxBytes the memory limit for windows that are not in use
     */
    public SortedWindows(int maxBatches, long maxBytes) {
        this.maxBatches = maxBatches;
        this.maxBytes = maxBytes;
    }

    private static SortedWindows ofProcess() {
        long bytes = MemoryShare.SORTED_WINDOWS.bytes();
        long batches = bytes / READERS / LsnWindow.MAX_BATCH_BYTES;
        return new SortedWindows((int) Math.max(MIN_BATCHES, Math.min(MAX_BATCHES, batches)), bytes);
    }

    /** Returns the number of windows that have been built. */
    public synchronized long builtCount() {
        return builtCount;
    }

    /** Returns the window that contains an LSN. The caller must have retained the segment's file. */
    LsnWindow at(EntryView view, Segment segment, long lsn) throws IOException {
        Optional<LsnWindow> known = find(segment, lsn);
        if (known.isPresent()) {
            return known.get();
        }
        LsnWindow created = build(view, segment, lsn);
        keep(segment, created);
        return created;
    }

    private synchronized Optional<LsnWindow> find(Segment segment, long lsn) {
        for (int i = all.size() - 1; i >= 0; i--) {
            Held one = all.get(i);
            LsnWindow window = one.has(segment, lsn) ? one.window.get() : null;
            if (window != null) {
                all.add(all.remove(i));
                return Optional.of(window);
            }
        }
        return Optional.empty();
    }

    private synchronized void keep(Segment segment, LsnWindow window) {
        all.removeIf(one -> {
            Segment held = one.segment.get();
            boolean removed = held == null || held.isDropped() || one.window.get() == null;
            bytes -= removed ? one.bytes : 0;
            return removed;
        });
        builtCount++;
        long size = window.heapBytes();
        all.add(new Held(
                new WeakReference<>(segment), window.fromLsn(), window.endLsn(), size, new SoftReference<>(window)));
        bytes += size;
        while (bytes > maxBytes) {
            bytes -= all.remove(0).bytes;
        }
    }

    private LsnWindow build(EntryView view, Segment segment, long fromLsn) throws IOException {
        SegmentIndex index = segment.index();
        long[] lsns = index.hasLsns() ? null : lsns(segment, index, view.logTag());
        long all = Math.max(1, segment.endLsn() - segment.firstLsn());
        long length = Math.max(1, (long) ((double) all / Math.max(1, index.batches()) * maxBatches * 3 / 4));
        while (true) {
            long endLsn = fromLsn + Math.min(Math.min(length, Integer.MAX_VALUE), segment.endLsn() - fromLsn);
            Optional<LsnWindow> found = LsnWindow.find(index, lsns, view.offsets(), fromLsn, endLsn, maxBatches);
            if (found.isPresent()) {
                return found.get();
            }
            length = (endLsn - fromLsn) / 2;
        }
    }

    /** Reads the batches' LSNs by row, for an index that does not store them. */
    private static long[] lsns(Segment segment, SegmentIndex index, int logTag) throws IOException {
        try (SortedFile file =
                SortedFile.open(segment.file().store(), segment.file().path(), logTag)) {
            return file.lsns(segment.ordinal(), index.batches());
        }
    }

    /** Fails for a segment whose index omits lost batches, because a read in log order would skip them unnoticed. */
    static void requireComplete(Segment segment) throws CorruptBatchException {
        if (segment.isIncomplete()) {
            throw new CorruptBatchException(segment.file().path().getFileName() + " has lost batches from LSN "
                    + segment.firstLsn() + " to " + segment.endLsn());
        }
    }
}
