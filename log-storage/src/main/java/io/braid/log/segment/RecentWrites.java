package io.braid.log.segment;

import java.util.concurrent.TimeUnit;

/**
 * The end of a file that was written in the last seconds, and so is almost surely in memory. That a segment is still written to says nothing of
 * the rest: it may be days old, and all shards together have gigabytes of it. Times are those of {@link System#nanoTime}. Told by one thread,
 * asked by any.
 */
public final class RecentWrites {
    /** What was written in this time is recent in any case. */
    static final long SPAN_NS = TimeUnit.SECONDS.toNanos(5);

    /** What was written before this time never is. */
    static final long OLD_NS = 4 * SPAN_NS;

    /** All from a position on was written at a time, or later. */
    private record Mark(long position, long atNs) {}

    // Null until something was written.
    private volatile Mark older;
    private volatile Mark newer;

    /** Something is written from a position on. */
    public void onWrite(long position, long nowNs) {
        Mark last = newer;
        if (last == null || nowNs - last.atNs() >= SPAN_NS) {
            older = last;
            newer = new Mark(position, nowNs);
        }
    }

    /** Whether all from a position on is recent. */
    public boolean covers(long position, long nowNs) {
        return covers(newer, position, nowNs) || covers(older, position, nowNs);
    }

    private static boolean covers(Mark mark, long position, long nowNs) {
        return mark != null && position >= mark.position() && nowNs - mark.atNs() < OLD_NS;
    }
}
