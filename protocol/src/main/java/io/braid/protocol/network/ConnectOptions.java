package io.braid.protocol.network;

import io.netty.handler.ssl.SslContext;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/**
 * The connection settings of a {@link ProtocolClient}. Immutable.
 *
 * @param clientId the id sent with every request
 * @param connectTimeout the timeout for connecting
 * @param handshakeTimeout the timeout for the TLS handshake, which a busy server may queue
 * @param tls supplies the TLS context for each new connection; empty for plaintext
 * @param verifyHostname whether the server's certificate must match the host name
 * @param memory the memory that large responses share across connections until they are released; empty if none is
 *     shared
 */
public record ConnectOptions(
        String clientId,
        Duration connectTimeout,
        Duration handshakeTimeout,
        Optional<Supplier<SslContext>> tls,
        boolean verifyHostname,
        Optional<LargeFrames> memory) {
    /** The defaults for connections between nodes: plaintext, with a timeout of 5 s. */
    public static final ConnectOptions DEFAULT =
            new ConnectOptions("braid", Duration.ofSeconds(5), Optional.empty(), true);

    public ConnectOptions(String clientId, Duration connectTimeout, Optional<SslContext> tls, boolean verifyHostname) {
        this(
                clientId,
                connectTimeout,
                connectTimeout,
                tls.map(context -> () -> context),
                verifyHostname,
                Optional.empty());
    }

    public ConnectOptions {
        Objects.requireNonNull(memory, "memory");
        Objects.requireNonNull(clientId, "clientId");
        Objects.requireNonNull(tls, "tls");
        requirePositive("connect", connectTimeout);
        requirePositive("handshake", handshakeTimeout);
    }

    private static void requirePositive(String name, Duration timeout) {
        if (timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException(name + " timeout must be positive: " + timeout);
        }
    }

    /** Returns a copy with another handshake timeout, which otherwise equals the connect timeout. */
    public ConnectOptions withHandshakeTimeout(Duration timeout) {
        return new ConnectOptions(clientId, connectTimeout, timeout, tls, verifyHostname, memory);
    }

    /** Returns a copy that uses TLS if a context is given. */
    public ConnectOptions withTls(Optional<SslContext> context) {
        return withRenewedTls(context.map(one -> () -> one));
    }

    /** Returns a copy that uses TLS if a supplier is given. The supplier is called for each connection. */
    public ConnectOptions withRenewedTls(Optional<Supplier<SslContext>> contexts) {
        return new ConnectOptions(clientId, connectTimeout, handshakeTimeout, contexts, verifyHostname, memory);
    }

    /** Returns a copy whose large responses use the given shared memory. */
    public ConnectOptions withMemory(LargeFrames shared) {
        return new ConnectOptions(clientId, connectTimeout, handshakeTimeout, tls, verifyHostname, Optional.of(shared));
    }

    /**
     * Sets host name verification explicitly. Netty's client contexts enable it by default, and null would leave it
     * unchanged.
     */
    void secure(SSLEngine engine) {
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm(verifyHostname ? "HTTPS" : "");
        engine.setSSLParameters(parameters);
    }
}
