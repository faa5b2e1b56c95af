package io.braid.protocol.network;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * A connection that the first request opens. It is replaced when it closes, and also when it has been silent for the entire
 * timeout of a request, because a host that loses power closes no socket. Thread-safe.
 *
 * <p>Three links have state that belongs to one connection, and therefore do not use this class:
 *
 * <pre>
 * Link                     Reason
 * A gateway's PeerLinks    It keeps the order of requests while it connects, fences its previous connection, and must
 *                            know whether a request was sent
 * A client's BrokerLink    Callers build each request for the negotiated versions, and choose another broker while it
 *                            backs off
 * A mirror's SourceBroker  Its fetch session and its checks of the source's log depend on the connection and its
 *                            versions
 * </pre>
 */
public final class ReconnectingLink implements AutoCloseable {
    /** When a silent connection is closed. */
    public enum Retirement {
        /** After its last request, because a slow one, such as an upload, may still succeed. */
        WHEN_IDLE,
        /** Once its successor has a response or is silent too, for a peer that treats a disconnect as this node's death. */
        WHEN_REPLACED
    }

    private final Supplier<CompletableFuture<? extends RequestChannel>> connect;
    private final Retirement retirement;

    // Guarded by this, like the fields of the connections.
    private final List<Connection> silent = new ArrayList<>();
    private Connection current; // null before the first request, and after a silence
    private boolean closed;

    private static final class Connection {
        final CompletableFuture<? extends RequestChannel> client;
        long responses;
        int inFlight;

        Connection(CompletableFuture<? extends RequestChannel> client) {
            this.client = client;
        }

        boolean isUsable() {
            return !client.isDone()
                    || (!client.isCompletedExceptionally() && client.join().isOpen());
        }

        void close() {
            var unused = client.thenAccept(RequestChannel::close);
        }
    }

    /** Creates a link without connecting. The supplier must not block. */
    public ReconnectingLink(Supplier<CompletableFuture<? extends RequestChannel>> connect, Retirement retirement) {
        this.connect = connect;
        this.retirement = retirement;
    }

    /** Sends a request once; see {@link ProtocolClient#send}. */
    public CompletableFuture<ApiMessage> send(short apiKey, short version, ApiMessage request, Duration timeout) {
        Connection connection;
        long responsesBefore;
        synchronized (this) {
            if (closed) {
                return CompletableFuture.failedFuture(new IOException("the channel is closed"));
            }
            if (!hasConnection()) {
                current = new Connection(connect.get());
            }
            connection = current;
            connection.inFlight++;
            responsesBefore = connection.responses;
        }
        return connection.client.thenCompose(client -> client.send(apiKey, version, request, timeout)
                .whenComplete((response, failure) ->
                        onResult(connection, responsesBefore, failure).forEach(Connection::close)));
    }

    /** Returns the connections to close. Closing fails their requests, whose callbacks must not run under the lock. */
    private synchronized List<Connection> onResult(Connection connection, long responsesBefore, Throwable failure) {
        connection.inFlight--;
        connection.responses += failure == null ? 1 : 0;
        boolean isSilent = failure instanceof TimeoutException && connection.responses == responsesBefore;
        boolean replacesOthers = connection == current && (failure == null || isSilent);
        if (connection == current && isSilent) {
            silent.add(connection);
            current = null;
        }
        if (silent.isEmpty()) {
            return List.of();
        }
        List<Connection> retired = silent.stream()
                .filter(old ->
                        retirement == Retirement.WHEN_IDLE ? old.inFlight == 0 : (replacesOthers && old != connection))
                .toList();
        silent.removeAll(retired);
        return retired;
    }

    /** Returns whether the next request would use an existing connection or connection attempt. */
    public synchronized boolean hasConnection() {
        return current != null && current.isUsable();
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        disconnect();
    }

    /** Closes the connections and fails their requests. The next request connects again. */
    public void disconnect() {
        List<Connection> open;
        synchronized (this) {
            open = Stream.concat(silent.stream(), Stream.ofNullable(current)).toList();
        }
        open.forEach(Connection::close);
    }
}
