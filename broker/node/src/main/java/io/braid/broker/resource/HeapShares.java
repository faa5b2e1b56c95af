package io.braid.broker.resource;

import io.braid.broker.config.MemoryPlan;
import io.braid.protocol.memory.HeapLoan;
import io.braid.protocol.memory.MemoryShare;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Divides the pool of a {@link MemoryPlan} among stored state, messages in flight and loans. Their budgets add up to more than the
 * pool, so each limit shrinks to the memory that the others leave. Limits are computed from the current usage at each admission.
 * Thread-safe; computing a limit takes no locks.
 */
public final class HeapShares {
    /** A kind keeps a ninth of its usage as headroom, so that the reserve for its other users survives. */
    private static final int HEADROOM_DIVISOR = 9;

    private static final Kind[] KINDS = Kind.values();

    /** The kinds of state. */
    public enum Kind {
        METADATA(MemoryShare.METADATA),
        /** The cache of the state on disk. It evicts rows for the other kinds, so its usage counts only pinned rows. */
        CACHE(MemoryShare.STATE_CACHE),
        COORDINATORS(MemoryShare.COORDINATORS),
        FETCH_SESSIONS(MemoryShare.FETCH_SESSIONS);

        final MemoryShare share;

        Kind(MemoryShare share) {
            this.share = share;
        }
    }

    private static final class Share {
        final long budget;
        final long guaranteed;
        volatile LongSupplier used = () -> 0;

        Share(MemoryPlan plan, MemoryShare share) {
            this.budget = plan.bytes(share);
            this.guaranteed = plan.guaranteedBytes(share);
        }

        /** Returns the bytes that the other kinds must leave. Recovered state can exceed the budget. */
        long claim() {
            long bytes = used.getAsLong();
            return Math.max(Math.max(bytes, guaranteed), Math.min(budget, bytes + bytes / HEADROOM_DIVISOR));
        }
    }

    private final class Loan implements HeapLoan {
        private final long budget;
        private final long guaranteed;
        private long held; // guarded by loans

        Loan(MemoryPlan plan, MemoryShare share) {
            this.budget = plan.bytes(share);
            this.guaranteed = plan.guaranteedBytes(share);
            this.held = guaranteed;
        }

        /** The cache does not count, because it shrinks for the loan. */
        @Override
        public long take() {
            synchronized (loans) {
                long free = poolWithoutMessagesAndLoans();
                for (Share share : shares.values()) {
                    free -= share.claim();
                }
                hold(Math.min(budget, held + Math.max(0, free)));
                return held;
            }
        }

        @Override
        public void release() {
            synchronized (loans) {
                hold(guaranteed);
            }
        }

        private void hold(long bytes) {
            lent.addAndGet(bytes - held);
            held = bytes;
        }
    }

    private final Map<MemoryShare, Loan> loans = new EnumMap<>(MemoryShare.class);
    private final AtomicLong lent = new AtomicLong();
    private final Map<Kind, Share> shares = new EnumMap<>(Kind.class);
    private final long pool;
    private final long maxState;
    private final long keptForMessages;
    private final long largestMessageBudget;
    private volatile LongSupplier messages = () -> 0;
    private volatile LongSupplier cached = () -> 0;

    public HeapShares(MemoryPlan plan) {
        pool = plan.poolBytes();
        maxState = plan.stateBytes();
        keptForMessages = plan.bytes(MemoryShare.MESSAGES);
        largestMessageBudget = plan.messageBytes();
        for (Kind kind : KINDS) {
            shares.put(kind, new Share(plan, kind.share));
        }
        for (MemoryShare share : MemoryShare.values()) {
            if (share.kind() == MemoryShare.Kind.LOAN) {
                loans.put(share, new Loan(plan, share));
                lent.addAndGet(plan.guaranteedBytes(share));
            }
        }
    }

    public HeapLoan loan(MemoryShare share) {
        return Objects.requireNonNull(loans.get(share), share.name());
    }

    /** Registers the usage of a kind. All suppliers must be fast and take no locks. */
    public void track(Kind kind, LongSupplier usedBytes) {
        shares.get(kind).used = usedBytes;
    }

    /** Registers the usage of decoded requests, responses and HTTP bodies. */
    void trackMessages(LongSupplier usedBytes) {
        messages = usedBytes;
    }

    /** Registers the entire size of the cache, including the rows that it can evict. */
    public void trackCached(LongSupplier usedBytes) {
        cached = usedBytes;
    }

    /** Returns how many bytes a kind may use now. The cache may borrow the memory that is only kept free for the others. */
    public long limit(Kind kind) {
        return limitOf(kind, kind == Kind.CACHE);
    }

    /** Returns the limit of the cache without borrowed memory, which bounds the rows that it cannot evict. */
    public long pinnedCacheLimit() {
        return limitOf(Kind.CACHE, false);
    }

    private long limitOf(Kind kind, boolean borrows) {
        long left = Math.min(maxState, poolWithoutMessagesAndLoans());
        for (Kind other : KINDS) {
            if (other != kind) {
                left -= borrows
                        ? shares.get(other).used.getAsLong()
                        : shares.get(other).claim();
            }
        }
        Share share = shares.get(kind);
        return Math.min(share.budget, Math.max(left, share.guaranteed));
    }

    private long poolWithoutMessagesAndLoans() {
        return pool - Math.max(keptForMessages, messages.getAsLong()) - lent.get();
    }

    /** Returns how many bytes all messages may use now. The largest permitted request always fits by itself. */
    long messageLimit() {
        long left = pool - lent.get();
        for (Kind kind : KINDS) {
            left -= Math.max(shares.get(kind).claim(), kind == Kind.CACHE ? cached.getAsLong() : 0);
        }
        return Math.max(left, largestMessageBudget);
    }

    public long poolBytes() {
        return pool;
    }

    /** Returns the estimated usage of the pool. */
    public long usedBytes() {
        long used = messages.getAsLong() + lent.get();
        for (Kind kind : KINDS) {
            used += (kind == Kind.CACHE ? cached : shares.get(kind).used).getAsLong();
        }
        return used;
    }
}
