package io.braid.protocol.network;

import io.braid.protocol.Principal;
import io.braid.protocol.invariant.Invariants;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Capacity that the users of a node share, such as bytes of memory or fetch sessions. Thread-safe; never blocks.
 *
 * <p>If the budget is limited per user, a user may hold three quarters of the capacity that other users do not hold.
 * One user therefore gets three quarters, a second user three quarters of the rest, and some capacity is always left
 * for the next user.
 */
public final class SharedBudget {
    /** The percentage of the capacity left by other users that one user may hold. */
    public static final int USER_PERCENT = 75;

    /** The corresponding percentage for all unauthenticated connections together. */
    public static final int UNAUTHENTICATED_PERCENT = 10;

    /** A budget that grants every reservation and tracks no usage. */
    public static final SharedBudget UNLIMITED = new SharedBudget("", Long.MAX_VALUE, false);

    /** The user of all connections that have not authenticated yet. */
    public static final Principal UNAUTHENTICATED = new Principal("Connection", "unauthenticated");

    private static final int MIN_USERS_KEPT = 256;

    private final String setting;
    private final LongSupplier capacity;
    private final boolean unlimited;
    private final SharedBudget pool; // null if this budget is not part of another
    private final boolean perUser;

    // Guarded by this. Users who hold nothing are removed lazily, so that a request allocates no entry.
    private final Map<Principal, long[]> held = new HashMap<>();
    private int pruneAtUsers = MIN_USERS_KEPT;
    private volatile long used;
    private long rejections;

    /**
     * Creates a budget.
     *
     * @param setting the broker configuration key that sets the capacity, for error messages
     * @param perUser false if all clients are the same anonymous user, who then gets the entire capacity
     */
    public SharedBudget(String setting, long capacity, boolean perUser) {
        this(setting, () -> capacity, perUser);
    }

    /** Creates a budget whose capacity varies. Users keep what they hold when it shrinks. The supplier must take no locks. */
    public SharedBudget(String setting, LongSupplier capacity, boolean perUser) {
        this(setting, capacity, perUser, null);
    }

    private SharedBudget(String setting, LongSupplier capacity, boolean perUser, SharedBudget pool) {
        this.setting = setting;
        this.pool = pool;
        this.unlimited = capacity.getAsLong() == Long.MAX_VALUE;
        this.capacity = capacity;
        this.perUser = perUser;
    }

    public String setting() {
        return setting;
    }

    /** Creates a budget whose reservations must also fit into this one. */
    public SharedBudget part(String partSetting, long partCapacity) {
        return new SharedBudget(partSetting, () -> partCapacity, perUser, this);
    }

    public boolean isPerUser() {
        return perUser;
    }

    /** Returns the amount that the user can still reserve, regardless of any pool. It is negative beyond the user's share. */
    public synchronized long availableTo(Principal user) {
        long own = heldBy(user)[0];
        return shareOf(user, capacity.getAsLong() - (used - own)) - own;
    }

    boolean isUnlimited() {
        return unlimited;
    }

    /** Returns the maximum amount that the user can ever hold. */
    public long maxOf(Principal user) {
        return shareOf(user, capacity.getAsLong());
    }

    private long shareOf(Principal user, long available) {
        if (!perUser) {
            return available;
        }
        long percent = user.equals(UNAUTHENTICATED) ? UNAUTHENTICATED_PERCENT : USER_PERCENT;
        return (available * percent + 99) / 100;
    }

    /** Reserves the amount for the user. Returns false, without reserving anything, if it does not fit. */
    public boolean tryTake(Principal user, long amount) {
        if (isUnlimited() || amount == 0) {
            return true;
        }
        synchronized (this) {
            long[] own = heldBy(user);
            if (own[0] + amount > shareOf(user, capacity.getAsLong() - (used - own[0]))
                    || (pool != null && !pool.tryTake(user, amount))) {
                rejections++;
                return false;
            }
            own[0] += amount;
            used += amount;
            return true;
        }
    }

    /** Releases an amount that the user has reserved. */
    public void release(Principal user, long amount) {
        adjust(user, -amount);
    }

    /** Changes the amount that the user holds, regardless of the limits. */
    public void adjust(Principal user, long change) {
        if (isUnlimited() || change == 0) {
            return;
        }
        synchronized (this) {
            long[] own = heldBy(user);
            own[0] += change;
            used += change;
            Invariants.expect(own[0] >= 0, "a user releases no more of a budget than the user holds");
        }
        if (pool != null) {
            pool.adjust(user, change);
        }
    }

    /** Returns whether the user holds more than half of the amount that it is currently allowed. */
    public synchronized boolean isScarceFor(Principal user) {
        long own = heldBy(user)[0];
        return own > shareOf(user, capacity.getAsLong() - (used - own)) / 2 || (pool != null && pool.isScarceFor(user));
    }

    public long used() {
        return used;
    }

    /**
     * Returns the number of failed {@link #tryTake} calls, which increases while any connection waits for this budget.
     */
    synchronized long rejections() {
        return rejections;
    }

    private long[] heldBy(Principal user) {
        Principal key = perUser ? user : Principal.ANONYMOUS;
        long[] own = held.get(key);
        if (own == null) {
            if (held.size() >= pruneAtUsers) {
                held.values().removeIf(amount -> amount[0] == 0);
                pruneAtUsers = Math.max(MIN_USERS_KEPT, 2 * held.size());
            }
            own = new long[1];
            held.put(key, own);
        }
        return own;
    }
}
