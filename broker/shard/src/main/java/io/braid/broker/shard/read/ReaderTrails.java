package io.braid.broker.shard.read;

import io.braid.broker.access.Caller;
import io.braid.protocol.Principal;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether retention has overtaken a reader of one shard. A position below the selection's {@linkplain
 * io.braid.log.retention.ExpiryMarks expiry mark} does not prove that: partitions expire at different times, so a new
 * reader also passes deleted records. This class therefore remembers the ranges, or <em>trails</em>, that readers have
 * covered since the last expiry ahead of them. A reader that has learned of a loss is on a trail, so it can continue,
 * also after a restart. Thread-safe.
 */
public final class ReaderTrails {
    private static final int MAX_ENTRIES = 512;

    /** The time in which a reader can return to an earlier offset of its trail, as after a rebalance. */
    static final long REWIND_NS = TimeUnit.MINUTES.toNanos(5);

    /** Whether a reader has lost records. */
    public enum Loss {
        NONE,
        /** Records after the position are deleted, but another connection of the application may have known that. */
        POSSIBLE,
        CERTAIN
    }

    /** One connection, compared by identity. */
    public static final class Reader {
        private final Principal user;
        private final String application;

        public Reader(Principal user, String application) {
            this.user = user;
            this.application = application;
        }

        public String application() {
            return application;
        }

        public boolean isHttp() {
            return application.equals(Caller.HTTP_CLIENT_ID);
        }
    }

    private record Lookup(Principal user, String application, long offset) {}

    private record Trail(Reader reader, int key, long stamp, long from, long to, long usedNs) {
        boolean has(Reader other, int otherKey, long offset, long nowNs) {
            return key == otherKey
                    && (offset == to || (from <= offset && offset < to && nowNs - usedNs < REWIND_NS))
                    && reader.user.equals(other.user)
                    && reader.application.equals(other.application);
        }
    }

    private final ArrayDeque<Trail> trails = new ArrayDeque<>(0);

    /** The lookups since the last deletion. */
    private final Set<Lookup> lookups = new LinkedHashSet<>();

    /** Records an offset that a client has looked up, so that it may start there. */
    public synchronized void onLookup(Reader reader, long offset) {
        lookups.add(new Lookup(reader.user, reader.application, offset));
        if (lookups.size() > MAX_ENTRIES) {
            lookups.remove(lookups.iterator().next());
        }
    }

    synchronized void onDeletion() {
        lookups.clear();
    }

    /**
     * Returns whether a reader has lost records after an offset. Offset 0 is no exception, because a group stays there while
     * its partition is empty. A new reader has looked that offset up.
     *
     * @param stamp the {@linkplain io.braid.log.retention.ExpiryHistory#stampFrom stamp} for the offset, which is below a mark
     */
    public synchronized Loss lossAt(Reader reader, int key, long stamp, long offset, long nowNs) {
        if (lookups.contains(new Lookup(reader.user, reader.application, offset))) {
            return Loss.NONE;
        }
        boolean outdated = false;
        boolean shared = false;
        for (Trail trail : trails) {
            if (trail.has(reader, key, offset, nowNs)) {
                boolean own = trail.reader.equals(reader);
                if (own && trail.stamp >= stamp) {
                    return Loss.NONE;
                }
                outdated |= own;
                shared |= trail.stamp >= stamp;
            }
        }
        return shared && !outdated ? Loss.POSSIBLE : Loss.CERTAIN;
    }

    /** Records that a reader may continue at any offset from {@code from} to {@code to}, inclusive. */
    public synchronized void onRead(Reader reader, int key, long stamp, long from, long to, long nowNs) {
        Trail next = new Trail(reader, key, stamp, from, to, nowNs);
        for (Iterator<Trail> all = trails.iterator(); all.hasNext(); ) {
            Trail trail = all.next();
            if (trail.reader.equals(reader) && trail.has(reader, key, from, nowNs)) {
                all.remove();
                if (trail.stamp >= stamp) {
                    next = new Trail(
                            reader,
                            key,
                            trail.stamp,
                            Math.min(trail.from, next.from),
                            Math.max(trail.to, next.to),
                            nowNs);
                }
            }
        }
        trails.add(next);
        if (trails.size() > MAX_ENTRIES) {
            trails.remove();
        }
    }
}
