package io.braid.protocol.network;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;

/**
 * Where a server listens, and its limits.
 *
 * @param listener name, which every request carries
 * @param host address to bind, empty for all interfaces
 * @param port 0 picks a free one
 * @param maxFrameBytes largest request that may hold records (Kafka's socket.request.max.bytes)
 * @param maxPlainFrameBytes largest request of any other kind: decoded it takes many times its size on the heap
 * @param connections more are closed at once; servers of this process may share it
 * @param idleTimeout a connection without traffic and without a request in flight is closed after this
 * @param frameTimeout a connection whose frame is incomplete and makes no progress is closed after this
 * @param maxInFlightRequests per connection; it is not read while it has as many
 * @param maxInFlightBytes requests held by one connection; it is not read while it holds more
 * @param maxUnsentBytes responses that wait for the peer; the connection is not read while there are more
 * @param inFlightBytes the cap on bytes of requests that servers of this process share
 * @param security what is asked of those who connect
 * @param budgets the memory that client connections share, and each user's part of it
 */
public record ServerConfig(
        String listener,
        String host,
        int port,
        int maxFrameBytes,
        int maxPlainFrameBytes,
        ConnectionQuota connections,
        Duration idleTimeout,
        Duration frameTimeout,
        int maxInFlightRequests,
        long maxInFlightBytes,
        int maxUnsentBytes,
        InFlightBytes inFlightBytes,
        ListenerSecurity security,
        ClientBudgets budgets) {
    /** The default of {@link #frameTimeout}, which also limits the time for a TLS handshake and for authentication. */
    public static final int FRAME_TIMEOUT_SECONDS = 30;

    public ServerConfig {
        Objects.requireNonNull(listener, "listener");
        Objects.requireNonNull(host, "host");
        Objects.requireNonNull(connections, "connections");
        Objects.requireNonNull(idleTimeout, "idleTimeout");
        Objects.requireNonNull(frameTimeout, "frameTimeout");
        Objects.requireNonNull(inFlightBytes, "inFlightBytes");
        Objects.requireNonNull(security, "security");
        Objects.requireNonNull(budgets, "budgets");
    }

    /** A listener with default limits. */
    public static ServerConfig of(String listener, String host, int port) {
        return new ServerConfig(
                listener,
                host,
                port,
                100 << 20,
                16 << 20,
                new ConnectionQuota(ConnectionQuota.Limits.NONE),
                Duration.ofMinutes(10),
                Duration.ofSeconds(FRAME_TIMEOUT_SECONDS),
                64,
                32L << 20,
                2 << 20,
                new InFlightBytes(256L << 20),
                ListenerSecurity.NONE,
                ClientBudgets.UNLIMITED);
    }

    InetSocketAddress address() {
        return host.isEmpty() ? new InetSocketAddress(port) : new InetSocketAddress(host, port);
    }

    public ServerConfig withMaxFrameBytes(int maxFrameBytes, int maxPlainFrameBytes) {
        return new ServerConfig(
                listener,
                host,
                port,
                maxFrameBytes,
                maxPlainFrameBytes,
                connections,
                idleTimeout,
                frameTimeout,
                maxInFlightRequests,
                maxInFlightBytes,
                maxUnsentBytes,
                inFlightBytes,
                security,
                budgets);
    }

    public ServerConfig withConnections(ConnectionQuota connections) {
        return new ServerConfig(
                listener,
                host,
                port,
                maxFrameBytes,
                maxPlainFrameBytes,
                connections,
                idleTimeout,
                frameTimeout,
                maxInFlightRequests,
                maxInFlightBytes,
                maxUnsentBytes,
                inFlightBytes,
                security,
                budgets);
    }

    public ServerConfig withTimeouts(Duration idleTimeout, Duration frameTimeout) {
        return new ServerConfig(
                listener,
                host,
                port,
                maxFrameBytes,
                maxPlainFrameBytes,
                connections,
                idleTimeout,
                frameTimeout,
                maxInFlightRequests,
                maxInFlightBytes,
                maxUnsentBytes,
                inFlightBytes,
                security,
                budgets);
    }

    /** Caps on one connection, and the one that servers share. */
    public ServerConfig withInFlight(
            int maxInFlightRequests, long maxInFlightBytes, int maxUnsentBytes, InFlightBytes inFlightBytes) {
        return new ServerConfig(
                listener,
                host,
                port,
                maxFrameBytes,
                maxPlainFrameBytes,
                connections,
                idleTimeout,
                frameTimeout,
                maxInFlightRequests,
                maxInFlightBytes,
                maxUnsentBytes,
                inFlightBytes,
                security,
                budgets);
    }

    public ServerConfig withSecurity(ListenerSecurity security) {
        return new ServerConfig(
                listener,
                host,
                port,
                maxFrameBytes,
                maxPlainFrameBytes,
                connections,
                idleTimeout,
                frameTimeout,
                maxInFlightRequests,
                maxInFlightBytes,
                maxUnsentBytes,
                inFlightBytes,
                security,
                budgets);
    }

    public ServerConfig withBudgets(ClientBudgets budgets) {
        return new ServerConfig(
                listener,
                host,
                port,
                maxFrameBytes,
                maxPlainFrameBytes,
                connections,
                idleTimeout,
                frameTimeout,
                maxInFlightRequests,
                maxInFlightBytes,
                maxUnsentBytes,
                inFlightBytes,
                security,
                budgets);
    }
}
