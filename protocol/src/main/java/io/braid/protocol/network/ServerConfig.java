package io.braid.protocol.network;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;

/**
 * The address and limits of a server.
 *
 * @param listener the listener name, which every request carries
 * @param host the address to bind, or empty for all interfaces
 * @param port the port, or 0 to select a free one
 * @param maxFrameBytes the maximum size of a request, including its records (Kafka's socket.request.max.bytes)
 * @param maxPlainFrameBytes the maximum size of a request's data other than records, which needs many times its
 *     size on the heap once decoded
 * @param connections the connection limits, which servers in this process may share; excess connections are closed
 *     immediately
 * @param idleTimeout the time after which a connection without traffic or in-flight requests is closed
 * @param frameTimeout the time after which a connection that makes no progress on an incomplete frame is closed
 * @param maxInFlightRequests the number of in-flight requests at which a connection is no longer read
 * @param maxInFlightBytes the size of in-flight requests at which a connection is no longer read
 * @param maxUnsentBytes the size of unsent responses at which a connection is no longer read
 * @param inFlightBytes the limit on in-flight request bytes that servers in this process share
 * @param security the TLS and authentication requirements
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

    /** Returns the settings of a listener with default limits. */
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
        Copy copy = new Copy();
        copy.maxFrameBytes = maxFrameBytes;
        copy.maxPlainFrameBytes = maxPlainFrameBytes;
        return copy.build();
    }

    public ServerConfig withConnections(ConnectionQuota connections) {
        Copy copy = new Copy();
        copy.connections = connections;
        return copy.build();
    }

    public ServerConfig withTimeouts(Duration idleTimeout, Duration frameTimeout) {
        Copy copy = new Copy();
        copy.idleTimeout = idleTimeout;
        copy.frameTimeout = frameTimeout;
        return copy.build();
    }

    /** Returns a copy with the given per-connection limits and shared limit. */
    public ServerConfig withInFlight(
            int maxInFlightRequests, long maxInFlightBytes, int maxUnsentBytes, InFlightBytes inFlightBytes) {
        Copy copy = new Copy();
        copy.maxInFlightRequests = maxInFlightRequests;
        copy.maxInFlightBytes = maxInFlightBytes;
        copy.maxUnsentBytes = maxUnsentBytes;
        copy.inFlightBytes = inFlightBytes;
        return copy.build();
    }

    public ServerConfig withSecurity(ListenerSecurity security) {
        Copy copy = new Copy();
        copy.security = security;
        return copy.build();
    }

    public ServerConfig withBudgets(ClientBudgets budgets) {
        Copy copy = new Copy();
        copy.budgets = budgets;
        return copy.build();
    }

    /** The settings that a copy can change, which start with the current values. */
    private final class Copy {
        int maxFrameBytes = maxFrameBytes();
        int maxPlainFrameBytes = maxPlainFrameBytes();
        ConnectionQuota connections = connections();
        Duration idleTimeout = idleTimeout();
        Duration frameTimeout = frameTimeout();
        int maxInFlightRequests = maxInFlightRequests();
        long maxInFlightBytes = maxInFlightBytes();
        int maxUnsentBytes = maxUnsentBytes();
        InFlightBytes inFlightBytes = inFlightBytes();
        ListenerSecurity security = security();
        ClientBudgets budgets = budgets();

        ServerConfig build() {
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
}
