package io.braid.log.segment;

import java.util.concurrent.TimeUnit;

/**
 * Tracks the part of a file that was written in the last few seconds and is therefore almost certainly in the page
 * cache. The rest of an active segment may not be: it can be days old, and all shards together have gigabytes of active
 * segments. Times come from the monotonic clock. One thread records the writes, and any thread may read.
 */
public final class RecentWrites {
    /** Writes within this time are always considered recent. */
    static final long SPAN_NS = TimeUnit.SECONDS.toNanos(5);

    /** Writes older than this are never considered recent. */
    static final long OLD_NS = 4 * SPAN_NS;

    /** A reader that pauses for this long counts as finished. */
    static final long READ_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    /** Reads are recorded this rarely, so that readers and the writer seldom contend for a cache line. */
    private static final long READ_RESOLUTION_NS = READ_PAUSE_NS / 10;

    /** Records that everything from a position on was written at or after a time. */
    private record Mark(long position, long atNs) {}

    // Null until the first write.
    private volatile Mark older;
    private volatile Mark newer;

    /** The time of the last read of recent writes, or null before the first. */
    private volatile Long readNs;

    /** Records a write that starts at a position. */
    public void onWrite(long position, long nowNs) {
        Mark last = newer;
        if (last == null || nowNs - last.atNs() >= SPAN_NS) {
            older = last;
            newer = new Mark(position, nowNs);
        }
    }

    /** Returns whether everything from a position on was written recently. If so, counts the caller as a reader. */
    public boolean covers(long position, long nowNs) {
        boolean covered = covers(newer, position, nowNs) || covers(older, position, nowNs);
        if (covered && !wasReadWithin(READ_RESOLUTION_NS, nowNs)) {
            readNs = nowNs;
        }
        return covered;
    }

    /** Returns whether recent writes are being read. This ends when they become old, even if the readers continue. */
    public boolean hasReaders(long nowNs) {
        return wasReadWithin(READ_PAUSE_NS, nowNs);
    }

    private boolean wasReadWithin(long spanNs, long nowNs) {
        Long lastNs = readNs;
        return lastNs != null && nowNs - lastNs < spanNs;
    }

    private static boolean covers(Mark mark, long position, long nowNs) {
        return mark != null && position >= mark.position() && nowNs - mark.atNs() < OLD_NS;
    }
}
