package io.braid.broker.shard;

import io.braid.broker.access.Caller;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether retention has overtaken a reader of one shard. A position below the selection's {@linkplain
 * io.braid.log.retention.ExpiryMarks expiry mark} does not prove that: partitions expire at different times, so a reader
 * that starts with the oldest record also passes deleted ones. This class therefore remembers the ranges,
 * or <em>trails</em>, that each reader has covered since the last expiry ahead of them. Thread-safe.
 */
public final class ReaderTrails {
    private static final int MAX_TRAILS = 512;
    private static final int MAX_STARTS = 512;

    /** The time in which a reader can return to an earlier offset of its trail, as after a rebalance. */
    static final long REWIND_NS = TimeUnit.MINUTES.toNanos(5);

    /** The requested offset of a reader that is known to be new. */
    public static final long NEW = -1;

    /** Whether a reader has lost records. */
    public enum Loss {
        NONE,
        POSSIBLE,
        CERTAIN
    }

    /** One connection, compared by identity, because unrelated applications can share a client id. */
    public static final class Reader {
        private final String application;

        public Reader(String application) {
            this.application = application;
        }

        public String application() {
            return application;
        }

        private boolean isHttp() {
            return application.equals(Caller.HTTP_CLIENT_ID);
        }
    }

    private record Trail(Reader reader, int key, long stamp, long from, long requested, long to, long usedNs) {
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
     * Records a read from below a mark, and returns whether the reader has lost records. A loss is possible on the trail
     * of another connection with the same application name, and at offset 0, which a group may have committed.
     *
     * @param stamp the {@linkplain io.braid.log.retention.ExpiryHistory#stampFrom stamp} for the requested offset
     * @param from the requested offset, or {@link #NEW}
     * @param first the lowest offset at which the reader can continue after this response
     * @param next the highest such offset
     */
    public synchronized Loss onRead(Reader reader, int key, long stamp, long from, long first, long next, long nowNs) {
        long position = from <= 0 ? first : from;
        Trail own = null;
        boolean covered = false;
        for (Trail trail : trails) {
            if (trail.key == key
                    && trail.stamp >= stamp
                    && trail.has(position, nowNs)
                    && trail.reader.application.equals(reader.application)) {
                covered = true;
                // An HTTP reader has no lasting connection, but it only moves forward.
                boolean continues = reader.isHttp() ? from >= trail.requested : trail.reader.equals(reader);
                if (continues && (own == null || trail.requested > own.requested)) {
                    own = trail;
                }
            }
        }
        if (own != null) {
            trails.remove(own);
            trails.add(new Trail(reader, key, own.stamp, own.from, position, Math.max(own.to, next), nowNs));
            return Loss.NONE;
        }
        trails.add(new Trail(reader, key, stamp, first, position, next, nowNs));
        if (trails.size() > MAX_TRAILS) {
            trails.remove();
        }
        if (from == NEW || starts.contains(from)) {
            return Loss.NONE;
        }
        return covered || from == 0 ? Loss.POSSIBLE : Loss.CERTAIN;
    }
}
