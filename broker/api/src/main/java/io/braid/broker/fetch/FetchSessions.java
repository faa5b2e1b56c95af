package io.braid.broker.fetch;

import io.braid.protocol.Principal;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The fetch sessions of one connection. Owned by its event loop.
 *
 * <p>A session does not outlive its connection. A client that reconnects receives FETCH_SESSION_ID_NOT_FOUND and starts
 * a new session, as KIP-227 specifies.
 */
final class FetchSessions {
    private final Map<Integer, FetchSession> sessions = new HashMap<>();
    private final FetchLimits limits;
    private final Principal user;
    private long chargedBytes; // the heap charged for all sessions of this connection

    FetchSessions(FetchLimits limits, Principal user) {
        this.limits = limits;
        this.user = user;
    }

    FetchSession get(int id) {
        return sessions.get(id);
    }

    Iterable<FetchSession> all() {
        return sessions.values();
    }

    /**
     * Returns an unused id for a new session, or {@link FetchSession#NO_SESSION} if there is no slot or no memory for it.
     *
     * @param heapBytes the estimate for its partitions, to be corrected by {@link #tryCharge}
     */
    int allocate(long heapBytes) {
        if (!limits.sessionSlots().tryTake(user, 1)) {
            return FetchSession.NO_SESSION;
        }
        if (!tryCharge(heapBytes)) {
            limits.sessionSlots().release(user, 1);
            return FetchSession.NO_SESSION;
        }
        int id;
        do {
            id = ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE);
        } while (sessions.containsKey(id));
        return id;
    }

    /** Charges a session's growth, which may be negative, to the heap budget. Returns false if it does not fit. */
    boolean tryCharge(long heapBytes) {
        if (heapBytes < 0) {
            limits.sessionHeap().release(user, -heapBytes);
        } else if (!limits.sessionHeap().tryTake(user, heapBytes)) {
            return false;
        }
        chargedBytes += heapBytes;
        return true;
    }

    void add(FetchSession session) {
        sessions.put(session.id(), session);
    }

    /** @param heapBytes the heap that was charged for this session */
    void remove(FetchSession session, long heapBytes) {
        sessions.remove(session.id());
        limits.sessionSlots().release(user, 1);
        tryCharge(-heapBytes);
    }

    void clear() {
        limits.sessionSlots().release(user, sessions.size());
        tryCharge(-chargedBytes);
        sessions.clear();
    }
}
