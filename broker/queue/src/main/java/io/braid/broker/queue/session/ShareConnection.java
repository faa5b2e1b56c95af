package io.braid.broker.queue.session;

import io.braid.broker.fetch.FetchBudget;
import io.braid.protocol.network.ConnectionState;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The share sessions that one connection has opened, including those of its sessionless requests in flight. Thread-safe. */
record ShareConnection(Set<ShareSession> sessions, FetchBudget unsentRecords) {
    /** Returns the state of a connection. The first call must be on its event loop. */
    static ShareConnection of(ConnectionState connection, ShareLimits limits) {
        return connection.get(ShareConnection.class).orElseGet(() -> {
            ShareConnection created = new ShareConnection(
                    ConcurrentHashMap.newKeySet(), limits.unsentRecords().forConnection(connection.principal()));
            connection.put(created);
            connection.onClose(() -> created.sessions.forEach(session -> session.onDisconnect(created)));
            return created;
        });
    }
}
