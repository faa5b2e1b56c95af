package io.braid.broker.fetch;

import io.braid.protocol.Principal;
import io.braid.protocol.invariant.Invariants;
import io.braid.protocol.network.SharedBudget;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory of records that were read for fetches but not yet sent, across all connections.
 *
 * <p>When the budget is exhausted, for example by clients that do not read their sockets, responses become small; no
 * client waits for another. A connection that has not read its earlier responses then gets no more records.
 * Thread-safe.
 */
public final class FetchBudget {
    /** The number of bytes that a response may read even when the budget is exhausted. */
    static final int SMALL_RESPONSE_BYTES = 64 * 1024;

    private final long maxBytes;
    private final AtomicLong held;
    private final SharedBudget shares;
    private final Principal user;
    private final AtomicLong heldByConnection = new AtomicLong();

    public FetchBudget(long maxBytes) {
        this(maxBytes, false);
    }

    /** @param perUser whether the budget is exhausted for a user who holds a {@linkplain SharedBudget full share} */
    FetchBudget(long maxBytes, boolean perUser) {
        this(
                maxBytes,
                new AtomicLong(),
                perUser ? new SharedBudget("", maxBytes, true) : SharedBudget.UNLIMITED,
                Principal.ANONYMOUS);
    }

    private FetchBudget(long maxBytes, AtomicLong held, SharedBudget shares, Principal user) {
        this.shares = shares;
        this.user = user;
        this.maxBytes = maxBytes;
        this.held = held;
    }

    /** Returns a view of the same budget for one connection. */
    public FetchBudget forConnection(Principal client) {
        return new FetchBudget(maxBytes, held, shares, client);
    }

    /** Returns whether the budget is exhausted and this connection already holds more than a small response. */
    public boolean excludesConnection() {
        return heldByConnection.get() > SMALL_RESPONSE_BYTES && available(held.get()) <= 0;
    }

    private long available(long heldBytes) {
        return shares.isPerUser() ? Math.min(maxBytes - heldBytes, shares.availableTo(user)) : maxBytes - heldBytes;
    }

    /**
     * Reserves up to {@code limit} bytes and returns the amount, which the caller must pass to {@link #release} later.
     * The first {@link #SMALL_RESPONSE_BYTES} are granted even if the budget is exhausted.
     *
     * @param limit may be negative, because clients choose it
     */
    public int reserve(int limit) {
        int wanted = Math.max(0, limit);
        while (true) {
            long now = held.get();
            int granted = (int) Math.min(wanted, Math.max(available(now), Math.min(wanted, SMALL_RESPONSE_BYTES)));
            if (held.compareAndSet(now, now + granted)) {
                heldByConnection.addAndGet(granted);
                shares.adjust(user, granted);
                return granted;
            }
        }
    }

    /** Adjusts the reserved bytes unconditionally, because a response's first batch may exceed every limit. */
    public void add(long bytes) {
        held.addAndGet(bytes);
        shares.adjust(user, bytes);
        Invariants.expect(heldByConnection.addAndGet(bytes) >= 0, "a connection releases only its own fetch memory");
    }

    public void release(long bytes) {
        add(-bytes);
    }

    public long heldBytes() {
        return held.get();
    }
}
