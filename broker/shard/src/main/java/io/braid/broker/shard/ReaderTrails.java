package io.braid.broker.shard;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether retention has overtaken a reader of one shard. A position below the selection's {@linkplain
 * io.braid.log.retention.ExpiryMarks expiry mark} does not prove that: partitions expire at different times, so a reader
 * that starts with the oldest record also passes deleted ones. This class therefore remembers the ranges,
 * or <em>trails</em>, that each application has covered since the last expiry ahead of them. Thread-safe.
 */
public final class ReaderTrails {
    private static final int MAX_TRAILS = 128;
    private static final int MAX_STARTS = 512;

    /** The time in which a reader can return to an earlier offset of its trail, as after a rebalance. */
    static final long REWIND_NS = TimeUnit.MINUTES.toNanos(5);

    private record Trail(String application, int key, long stamp, long from, long to, long usedNs) {
        boolean has(long offset, long nowNs) {
            return offset == to || (from <= offset && offset < to && nowNs - usedNs < REWIND_NS);
        }
    }

    private final ArrayDeque<Trail> trails = new ArrayDeque<>(0);

    /** The results of offset lookups since the last deletion. */
    private final ArrayDeque<Long> starts = new ArrayDeque<>(0);

    /** Records an offset that a client has looked up, and at which it may start. */
    public synchronized void onLookup(long offset) {
        if (!starts.contains(offset)) {
            starts.add(offset);
        }
        if (starts.size() > MAX_STARTS) {
            starts.remove();
        }
    }

    synchronized void onDeletion() {
        starts.clear();
    }

    /**
     * Records a read from below a mark, and returns whether the reader has lost records.
     *
     * @param application the reader, which no trail of another application excuses
     * @param stamp the {@linkplain io.braid.log.retention.ExpiryHistory#stampFrom stamp} for the requested offset
     * @param from the requested offset; 0 starts with the oldest record
     * @param first the lowest offset at which the reader can continue after this response
     * @param next the highest such offset
     */
    public synchronized boolean onRead(
            String application, int key, long stamp, long from, long first, long next, long nowNs) {
        long position = from == 0 ? first : from;
        for (Trail trail : trails) {
            if (trail.key == key
                    && trail.application.equals(application)
                    && trail.stamp >= stamp
                    && trail.has(position, nowNs)) {
                trails.remove(trail);
                trails.add(new Trail(application, key, trail.stamp, trail.from, Math.max(trail.to, next), nowNs));
                return false;
            }
        }
        trails.add(new Trail(application, key, stamp, first, next, nowNs));
        if (trails.size() > MAX_TRAILS) {
            trails.remove();
        }
        return from > 0 && !starts.contains(from);
    }
}
