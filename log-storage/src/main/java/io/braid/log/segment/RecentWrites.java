package io.braid.log.segment;

import java.util.concurrent.TimeUnit;

/**
 * Tracks the part of a file that was written in the last few seconds and is therefore almost certainly in the page
 * cache. The rest of an active segment may not be: it can be days old, and all shards together have gigabytes of active
 * segments. Times come from the monotonic clock. Updated by one thread and read by any.
 */
public final class RecentWrites {
    /** Writes within this time are always considered recent. */
    static final long SPAN_NS = TimeUnit.SECONDS.toNanos(5);

    /** Writes older than this are never considered recent. */
    static final long OLD_NS = 4 * SPAN_NS;

    /** Records that everything from a position on was written at or after a time. */
    private record Mark(long position, long atNs) {}

    // Null until the first write.
    private volatile Mark older;
    private volatile Mark newer;

    /** Records a write that starts at a position. */
    public void onWrite(long position, long nowNs) {
        Mark last = newer;
        if (last == null || nowNs - last.atNs() >= SPAN_NS) {
            older = last;
            newer = new Mark(position, nowNs);
        }
    }

    /** Returns whether everything from a position on was written recently. */
    public boolean covers(long position, long nowNs) {
        return covers(newer, position, nowNs) || covers(older, position, nowNs);
    }

    private static boolean covers(Mark mark, long position, long nowNs) {
        return mark != null && position >= mark.position() && nowNs - mark.atNs() < OLD_NS;
    }
}
