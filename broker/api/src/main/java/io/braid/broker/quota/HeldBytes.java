package io.braid.broker.quota;

import io.braid.protocol.Principal;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits the bytes of requests that wait for a quota. They occupy the memory that all requests share, so throttled
 * clients could otherwise stall every other client. Thread-safe.
 */
public final class HeldBytes {
    /** The percentage of request memory that waiting requests may occupy. */
    public static final int PERCENT = 50;
    /** The percentage of request memory that the waiting requests of one authenticated user may occupy. */
    public static final int USER_PERCENT = 25;

    private final long maxBytes;
    private final long maxUserBytes;
    private final Map<Principal, Long> byUser = new HashMap<>();
    private volatile long bytes;

    /** @param requestBytes the memory budget for all client requests */
    HeldBytes(long requestBytes) {
        this.maxBytes = requestBytes / 100 * PERCENT;
        this.maxUserBytes = requestBytes / 100 * USER_PERCENT;
    }

    /** Returns how many bytes the waiting requests of a user may occupy. */
    long limit(Principal user) {
        return user.equals(Principal.ANONYMOUS) ? maxBytes : maxUserBytes;
    }

    /** Adds a request unless it would exceed a limit. */
    synchronized boolean tryAdd(Principal user, long size) {
        if (bytes + size > maxBytes || byUser.getOrDefault(user, 0L) + size > limit(user)) {
            return false;
        }
        byUser.merge(user, size, Long::sum);
        bytes += size;
        return true;
    }

    synchronized void remove(Principal user, long size) {
        byUser.computeIfPresent(user, (same, held) -> held == size ? null : held - size);
        bytes -= size;
    }

    boolean isEmpty() {
        return bytes == 0;
    }
}
