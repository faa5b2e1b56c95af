package io.braid.protocol.network;

import io.braid.protocol.Principal;

/**
 * One connection's part of a {@link SharedBudget}. The first {@code freeBytes} are not charged to the budget, so small
 * requests never wait and never touch shared state. Owned by the connection's event loop.
 */
final class ConnectionShare {
    private final SharedBudget budget;
    private final ConnectionState connection;
    private final long freeBytes;
    private Principal chargedUser = Principal.ANONYMOUS;
    private long charged;

    ConnectionShare(SharedBudget budget, ConnectionState connection, int freeBytes) {
        this.budget = budget;
        this.connection = connection;
        this.freeBytes = budget.isUnlimited() ? Long.MAX_VALUE / 2 : freeBytes;
    }

    SharedBudget budget() {
        return budget;
    }

    /** Returns the maximum number of bytes that this connection can ever hold. */
    long maxBytes() {
        return Math.max(freeBytes, budget.maxOf(user()));
    }

    /** Ensures that the connection may hold this many bytes in total. Returns false and changes nothing if the budget has no room. */
    boolean tryGrowTo(long totalBytes) {
        long more = totalBytes - freeBytes - charged;
        if (more <= 0) {
            return true;
        }
        chargedUser = user();
        if (!budget.tryTake(chargedUser, more)) {
            return false;
        }
        charged += more;
        return true;
    }

    /** Returns the bytes beyond this total to the budget. */
    void shrinkTo(long totalBytes) {
        long less = charged - Math.max(0, totalBytes - freeBytes);
        if (less > 0) {
            charged -= less;
            budget.release(chargedUser, less);
        }
    }

    boolean isCharged() {
        return charged > 0;
    }

    /** Returns whether the connection holds part of the budget while its user has little of it left. */
    boolean isScarce() {
        return isCharged() && budget.isScarceFor(chargedUser);
    }

    /**
     * Returns the user to charge. A charge stays with the user who incurred it, even if the connection authenticates in
     * the meantime.
     */
    private Principal user() {
        if (isCharged()) {
            return chargedUser;
        }
        return connection.loggedIn() ? connection.principal() : SharedBudget.UNAUTHENTICATED;
    }
}
