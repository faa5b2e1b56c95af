package io.braid.broker.group.consumer;

import static io.braid.broker.group.Group.NEVER;

import java.util.HashMap;
import java.util.Map;

/**
 * The session and rebalance deadlines of the members, in epoch milliseconds. The rebalance timeout limits revocation
 * or, for classic members, joining and syncing. Deadlines are not persisted and start again after a load. Owned by the
 * group.
 */
final class MemberDeadlines {
    private static final class Clock {
        long sessionEndMs = NEVER;
        long rebalanceEndMs = NEVER;
    }

    private final Map<String, Clock> clocks = new HashMap<>();
    /** A lower bound on the next deadline; heartbeats do not advance it. */
    private long nextMs = NEVER;

    void renewSession(String memberId, long sessionEndMs) {
        clocks.computeIfAbsent(memberId, id -> new Clock()).sessionEndMs = sessionEndMs;
        nextMs = Math.min(nextMs, sessionEndMs);
    }

    /** Starts the rebalance timeout unless it is already running. */
    void startRebalance(String memberId, long endMs) {
        Clock clock = clocks.computeIfAbsent(memberId, id -> new Clock());
        if (clock.rebalanceEndMs == NEVER) {
            clock.rebalanceEndMs = endMs;
            nextMs = Math.min(nextMs, endMs);
        }
    }

    void endRebalance(String memberId) {
        Clock clock = clocks.get(memberId);
        if (clock != null) {
            clock.rebalanceEndMs = NEVER;
        }
    }

    void remove(String memberId) {
        clocks.remove(memberId);
    }

    boolean isDue(String memberId, long nowMs) {
        Clock clock = clocks.get(memberId);
        return clock != null && (clock.sessionEndMs <= nowMs || clock.rebalanceEndMs <= nowMs);
    }

    long nextMs() {
        return nextMs;
    }

    /** Recomputes the next deadline from all members. */
    void findNext() {
        nextMs = NEVER;
        for (Clock clock : clocks.values()) {
            nextMs = Math.min(nextMs, Math.min(clock.sessionEndMs, clock.rebalanceEndMs));
        }
    }
}
