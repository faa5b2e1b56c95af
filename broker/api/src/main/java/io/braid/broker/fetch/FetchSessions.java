package io.braid.broker.fetch;

import io.braid.protocol.Principal;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.HashMap;
import java.util.Map;
import org.agrona.collections.Long2LongHashMap;

/**
 * The fetch sessions of one connection. Owned by its event loop.
 *
 * <p>A session does not outlive its connection. A client that reconnects receives FETCH_SESSION_ID_NOT_FOUND and starts
 * a new session, as KIP-227 specifies.
 */
final class FetchSessions {
    private final NodeRuntime runtime;
    private final Map<Integer, FetchSession> sessions = new HashMap<>();
    private final FetchLimits limits;
    private final Principal user;
    private final SessionRejections rejections;
    private final Long2LongHashMap chargedBytes = new Long2LongHashMap(-1); // by session id

    FetchSessions(NodeRuntime runtime, FetchLimits limits, SessionRejections rejections, Principal user) {
        this.runtime = runtime;
        this.rejections = rejections;
        this.limits = limits;
        this.user = user;
    }

    FetchSession get(int id) {
        return sessions.get(id);
    }

    Iterable<FetchSession> all() {
        return sessions.values();
    }

    /** Returns an unused id for a new session, or {@link FetchSession#NO_SESSION} if there is no slot or no memory for it. */
    int allocate(int partitions) {
        if (!limits.sessionSlots().tryTake(user, 1)) {
            rejections.report(limits.sessionSlots(), user, partitions);
            return FetchSession.NO_SESSION;
        }
        int id;
        do {
            id = runtime.fastRandom().nextInt(1, Integer.MAX_VALUE);
        } while (sessions.containsKey(id));
        chargedBytes.put(id, 0);
        if (!tryReserve(id, partitions)) {
            release(id);
            return FetchSession.NO_SESSION;
        }
        return id;
    }

    /**
     * Charges the least that a session can need, before a round finds out which partitions it can pack. Until then, the
     * budget for requests covers the listed partitions. Returns false if the session does not fit.
     */
    boolean tryReserve(int id, int partitions) {
        return tryCharge(
                id, partitions, Math.max(chargedBytes.get(id), (long) partitions * PackedTopic.PARTITION_BYTES));
    }

    /** Charges the memory that a session keeps after a round. Returns false if it does not fit. */
    boolean trySettle(FetchSession session) {
        return tryCharge(session.id(), session.size(), session.heapBytes());
    }

    private boolean tryCharge(int id, int partitions, long heapBytes) {
        long more = heapBytes - chargedBytes.get(id);
        if (more < 0) {
            limits.sessionHeap().release(user, -more);
        } else if (!limits.sessionHeap().tryTake(user, more)) {
            rejections.report(limits.sessionHeap(), user, partitions);
            return false;
        }
        chargedBytes.put(id, heapBytes);
        return true;
    }

    void add(FetchSession session) {
        sessions.put(session.id(), session);
    }

    void remove(FetchSession session) {
        sessions.remove(session.id());
        release(session.id());
    }

    void clear() {
        sessions.keySet().forEach(this::release);
        sessions.clear();
    }

    private void release(int id) {
        limits.sessionSlots().release(user, 1);
        limits.sessionHeap().release(user, chargedBytes.remove((long) id));
    }
}
