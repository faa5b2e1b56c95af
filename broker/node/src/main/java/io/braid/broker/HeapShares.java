package io.braid.broker;

import io.braid.broker.config.ConfigValues;
import io.braid.broker.config.CoordinatorKeys;
import io.braid.broker.config.MemoryKeys;
import io.braid.protocol.records.Decompression;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Divides the heap. After the fixed shares, the rest is a pool for stored state and for messages in flight. The configured budgets add
 * up to more than the pool, so each limit shrinks to the memory that the other kinds leave. Limits are computed from the current usage
 * at each admission. Thread-safe; takes no locks.
 */
final class HeapShares {
    /** The heap of an idle node. */
    private static final long NODE_BYTES = 24 << 20;

    /**
     * The sum of the small fixed shares: mirror journals (1/32) and responses (3%), the metadata feed (up to 2.8%), index fences and
     * moves (1/64 each), client metrics (1%), and recent batches, dead letters, the watch history and the Raft log's cache (1/128 each).
     * Caches with soft references need no share.
     */
    private static final int SMALL_SHARES_PERCENT = 16;

    /** The share that state always leaves for messages. */
    private static final int MESSAGES_PERCENT = 10;

    /** Each kind of state keeps a tenth of its budget, so that one kind cannot starve the others. */
    private static final int GUARANTEED_DIVISOR = 10;

    /** A kind also keeps a ninth of its usage as headroom, so that the reserve for its other users survives. */
    private static final int HEADROOM_DIVISOR = 9;

    private static final Kind[] KINDS = Kind.values();

    /** The kinds of state. */
    enum Kind {
        METADATA,
        /** The cache of the state on disk. It evicts rows for the other kinds, so its usage counts only pinned rows. */
        CACHE,
        COORDINATORS,
        FETCH_SESSIONS
    }

    private static final class Share {
        final long budget;
        volatile LongSupplier used = () -> 0;

        Share(long budget) {
            this.budget = budget;
        }

        long guaranteed() {
            return budget / GUARANTEED_DIVISOR;
        }

        /** Returns the bytes that the other kinds must leave. Recovered state can exceed the budget. */
        long claim() {
            long bytes = used.getAsLong();
            return Math.max(Math.max(bytes, guaranteed()), Math.min(budget, bytes + bytes / HEADROOM_DIVISOR));
        }
    }

    private final Map<Kind, Share> shares = new EnumMap<>(Kind.class);
    private final long pool;
    private final long maxState;
    private final long keptForMessages;
    private final long largestMessageBudget;
    private volatile LongSupplier messages = () -> 0;
    private volatile LongSupplier cached = () -> 0;

    HeapShares(ConfigValues values, long heapBytes) {
        long percent = heapBytes / 100;
        maxState = percent * values.get(MemoryKeys.STATE_HEAP_PERCENT);
        keptForMessages = percent * MESSAGES_PERCENT;
        largestMessageBudget = percent
                * Math.max(values.get(MemoryKeys.REQUEST_HEAP_PERCENT), values.get(MemoryKeys.RESPONSE_HEAP_PERCENT));
        long fitting = percent * (100 - Decompression.HEAP_PERCENT - SMALL_SHARES_PERCENT) - NODE_BYTES;
        pool = values.isSet(MemoryKeys.STATE_HEAP_PERCENT.name())
                ? Math.max(fitting, maxState + keptForMessages)
                : fitting;
        shares.put(Kind.METADATA, new Share(percent * values.get(MemoryKeys.METADATA_HEAP_PERCENT)));
        shares.put(Kind.CACHE, new Share(MemoryKeys.stateCacheBytes(values, heapBytes)));
        shares.put(Kind.COORDINATORS, new Share(percent * values.get(CoordinatorKeys.STATE_MAX_HEAP_PERCENT)));
        shares.put(Kind.FETCH_SESSIONS, new Share(percent * values.get(MemoryKeys.FETCH_SESSION_HEAP_PERCENT)));
    }

    /** Registers the usage of a kind. All suppliers must be fast and take no locks. */
    void track(Kind kind, LongSupplier usedBytes) {
        shares.get(kind).used = usedBytes;
    }

    /** Registers the usage of decoded requests, responses and HTTP bodies. */
    void trackMessages(LongSupplier usedBytes) {
        messages = usedBytes;
    }

    /** Registers the entire size of the cache, including the rows that it can evict. */
    void trackCached(LongSupplier usedBytes) {
        cached = usedBytes;
    }

    /** Returns how many bytes a kind may use now. The cache may borrow the memory that is only kept free for the others. */
    long limit(Kind kind) {
        return limitOf(kind, kind == Kind.CACHE);
    }

    /** Returns the limit of the cache without borrowed memory, which bounds the rows that it cannot evict. */
    long pinnedCacheLimit() {
        return limitOf(Kind.CACHE, false);
    }

    private long limitOf(Kind kind, boolean borrows) {
        long left = Math.min(maxState, pool - Math.max(keptForMessages, messages.getAsLong()));
        for (Kind other : KINDS) {
            if (other != kind) {
                left -= borrows
                        ? shares.get(other).used.getAsLong()
                        : shares.get(other).claim();
            }
        }
        Share share = shares.get(kind);
        return Math.min(share.budget, Math.max(left, share.guaranteed()));
    }

    /** Returns how many bytes all messages may use now. The largest permitted request always fits by itself. */
    long messageLimit() {
        long left = pool;
        for (Kind kind : KINDS) {
            left -= Math.max(shares.get(kind).claim(), kind == Kind.CACHE ? cached.getAsLong() : 0);
        }
        return Math.max(left, Math.max(keptForMessages, largestMessageBudget));
    }

    long poolBytes() {
        return pool;
    }

    /** Returns the estimated usage of the pool. */
    long usedBytes() {
        long used = messages.getAsLong();
        for (Kind kind : KINDS) {
            used += (kind == Kind.CACHE ? cached : shares.get(kind).used).getAsLong();
        }
        return used;
    }
}
