package io.braid.quorum;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks which brokers are alive from one controller's point of view. This is soft state that is never persisted. Pure:
 * callers pass the time, in nanoseconds of one clock. Owned by the controller thread.
 */
public final class Liveness {
    private static final class Session {
        final long brokerEpoch;
        long connection;
        boolean connected;
        long deadlineNs;

        Session(long brokerEpoch) {
            this.brokerEpoch = brokerEpoch;
        }
    }

    /** A broker incarnation whose session has expired. */
    public record Expired(int brokerId, long brokerEpoch) {}

    private final LivenessConfig config;
    private final long startedNs;
    private final Map<Integer, Session> sessions = new HashMap<>();

    /** Creates an empty tracker for a controller that started listening at {@code startedNs}. */
    public Liveness(LivenessConfig config, long startedNs) {
        this.config = config;
        this.startedNs = startedNs;
    }

    /** Renews a broker's session after a heartbeat or registration on a connection. */
    public void onHeartbeat(int brokerId, long brokerEpoch, long connection, long nowNs) {
        Session session = sessions.get(brokerId);
        if (session != null && session.brokerEpoch > brokerEpoch) {
            return;
        }
        if (session == null || session.brokerEpoch < brokerEpoch) {
            session = new Session(brokerEpoch);
            sessions.put(brokerId, session);
        }
        session.connection = connection;
        session.connected = true;
        session.deadlineNs = nowNs + config.sessionTimeout().toNanos();
    }

    /** Handles a closed connection. If it was the broker's latest, the broker gets a short time to reconnect. */
    public void closed(int brokerId, long connection, long nowNs) {
        Session session = sessions.get(brokerId);
        if (session != null && session.connected && session.connection == connection) {
            session.connected = false;
            long graceNs = nowNs + config.closedConnectionGrace().toNanos();
            if (graceNs - session.deadlineNs < 0) {
                session.deadlineNs = graceNs;
            }
        }
    }

    /** Returns whether an incarnation of the broker has a live session on a different connection. */
    public boolean connectedElsewhere(int brokerId, long connection, long nowNs) {
        Session session = sessions.get(brokerId);
        return session != null
                && session.connected
                && session.connection != connection
                && nowNs - session.deadlineNs < 0;
    }

    /**
     * Sets the deadlines when this controller becomes active. A broker that has never contacted it gets a grace period,
     * which is longer shortly after the controller's start. Brokers send heartbeats to every controller, so a broker
     * whose connection has already closed gets no extra time; it usually died together with the previous leader, one
     * election ago.
     */
    public void startLeading(Map<Integer, Long> unfenced, long nowNs) {
        unfenced.forEach((brokerId, epoch) -> {
            Session session = sessions.get(brokerId);
            long graceNs = nowNs + config.newLeaderGrace().toNanos();
            if (session != null && session.brokerEpoch == epoch && session.connected) {
                session.deadlineNs = nowNs + config.sessionTimeout().toNanos();
            } else if (session != null && session.brokerEpoch == epoch) {
                session.deadlineNs = session.deadlineNs - graceNs < 0 ? session.deadlineNs : graceNs;
            } else {
                long startGraceNs = startedNs + config.startGrace().toNanos();
                Session waiting = new Session(epoch);
                waiting.deadlineNs = graceNs - startGraceNs < 0 ? startGraceNs : graceNs;
                sessions.put(brokerId, waiting);
            }
        });
    }

    /** Extends all sessions after the controller itself stalled, since the brokers are not at fault. */
    public void extendAll(long byNs) {
        sessions.values().forEach(session -> session.deadlineNs += byNs);
    }

    public List<Expired> expired(long nowNs) {
        List<Expired> removed = new ArrayList<>();
        sessions.forEach((brokerId, session) -> {
            if (nowNs - session.deadlineNs >= 0) {
                removed.add(new Expired(brokerId, session.brokerEpoch));
            }
        });
        return removed;
    }

    /** Removes the session of a broker that was fenced or has shut down. */
    public void forget(int brokerId, long brokerEpoch) {
        Session session = sessions.get(brokerId);
        if (session != null && session.brokerEpoch == brokerEpoch) {
            sessions.remove(brokerId);
        }
    }
}
