package io.braid.broker.shard;

import io.braid.broker.access.Caller;
import io.braid.protocol.Principal;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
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

    /** All that the requests of one client have in common. The hash bounds the size of its client id. */
    private record Client(Principal user, String host, int idHash) {
        static Client of(Caller caller) {
            return new Client(
                    caller.principal(), caller.clientHost(), caller.clientId().hashCode());
        }
    }

    /** An offset that one connection has looked up. */
    private record Lookup(Client client, int port, long offset) {}

    /** One connection, compared by identity, because unrelated applications can share a client id. */
    public static final class Reader {
        private final String application;
        private final Client client;

        public Reader(String application, Caller caller) {
            this.application = application;
            this.client = Client.of(caller);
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

    /** The lookups since the last deletion, each with the reader that has used it, or null. */
    private final Map<Lookup, Reader> starts = new LinkedHashMap<>();

    /** Records an offset that a client has looked up, and at which it may start. */
    public synchronized void onLookup(Caller caller, long offset) {
        int port = caller.isHttp() ? 0 : caller.remoteAddress().getPort();
        starts.putIfAbsent(new Lookup(Client.of(caller), port, offset), null);
        if (starts.size() > MAX_STARTS) {
            starts.remove(starts.keySet().iterator().next());
        }
    }

    /**
     * Returns whether a reader's client has looked up its start. Some clients fetch on another connection, so a lookup
     * excuses any connection of its client, but only one.
     */
    private boolean useLookup(Reader reader, long offset) {
        for (Map.Entry<Lookup, Reader> start : starts.entrySet()) {
            if (start.getKey().offset == offset
                    && start.getKey().client.equals(reader.client)
                    && (start.getValue() == null || start.getValue().equals(reader) || reader.isHttp())) {
                start.setValue(reader);
                return true;
            }
        }
        return false;
    }

    synchronized void onDeletion() {
        starts.clear();
    }

    /**
     * Records a read from below a mark, and returns whether the reader has lost records. A loss is possible on the trail
     * of another connection with the same application name, at offset 0, which a group may have committed, and at an
     * offset that another client has looked up, as a reset does.
     *
     * @param stamp the {@linkplain io.braid.log.retention.ExpiryHistory#stampFrom stamp} for the requested offset
     * @param from the requested offset, or {@link #NEW}
     * @param first the lowest offset at which the reader can continue after this response
     * @param next the highest such offset
     */
    public synchronized Loss onRead(Reader reader, int key, long stamp, long from, long first, long next, long nowNs) {
        long position = from <= 0 ? first : from;
        long requested = from == 0 && !reader.isHttp() ? 0 : position;
        Trail own = null;
        boolean covered = false;
        for (Trail trail : trails) {
            // A read from offset 0 that was cut short, as by a merge, finds a later first record when it is repeated.
            boolean repeats = requested == 0 && trail.requested == 0 && trail.reader.equals(reader);
            if (trail.key == key
                    && trail.stamp >= stamp
                    && (repeats || trail.has(position, nowNs))
                    && trail.reader.application.equals(reader.application)) {
                covered = true;
                // An HTTP reader has no lasting connection, but it only moves forward.
                boolean continues = reader.isHttp()
                        ? trail.reader.client.equals(reader.client) && from >= trail.requested
                        : trail.reader.equals(reader);
                if (continues && (own == null || trail.requested > own.requested)) {
                    own = trail;
                }
            }
        }
        if (own != null) {
            trails.remove(own);
            trails.add(new Trail(reader, key, own.stamp, own.from, requested, Math.max(own.to, next), nowNs));
            return Loss.NONE;
        }
        trails.add(new Trail(reader, key, stamp, first, requested, next, nowNs));
        if (trails.size() > MAX_TRAILS) {
            trails.remove();
        }
        if (from == NEW || useLookup(reader, from)) {
            return Loss.NONE;
        }
        boolean lookedUp = starts.keySet().stream().anyMatch(start -> start.offset == from);
        return covered || lookedUp || from == 0 ? Loss.POSSIBLE : Loss.CERTAIN;
    }
}
