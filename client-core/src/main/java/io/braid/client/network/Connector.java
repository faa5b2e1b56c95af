package io.braid.client.network;

import io.braid.client.ClientConfig;
import io.braid.protocol.network.ConnectOptions;
import io.braid.protocol.network.ProtocolClient;
import io.braid.protocol.runtime.NodeRuntime;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Establishes connections: connects, performs the TLS handshake if configured, negotiates versions and authenticates.
 * Owned by the client's event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // dependent stages handle the failure
final class Connector {
    /** Supported by every broker since Kafka 2.4. */
    private static final short API_VERSIONS_VERSION = 3;

    private static final short SASL_HANDSHAKE_VERSION = 1;
    private static final int MAX_DOUBLINGS = 3;

    private final ClientConfig config;
    private final EventLoop eventLoop;
    private final ListenerCheck check;
    /** The listener probes in progress, by address. A result is empty if no mismatch was found. */
    private final Map<String, CompletableFuture<Optional<Throwable>>> probes = new HashMap<>();

    Connector(ClientConfig config, EventLoop eventLoop) {
        this.config = config;
        this.eventLoop = eventLoop;
        this.check = ListenerCheck.of(config.tls(), config.sasl());
    }

    /**
     * Returns the timeout for each response on a new connection. It doubles with each consecutive timeout, because a
     * broker may have a long queue of connecting clients, and a client that gives up goes to the back of that queue.
     */
    Duration responseTimeout(int silences) {
        return config.connectTimeout().multipliedBy(1L << Math.min(silences, MAX_DOUBLINGS));
    }

    Duration requestTimeout() {
        return config.requestTimeout();
    }

    /** A connection that is ready for use. */
    record Ready(ProtocolClient client, ApiVersionRanges versions) {}

    /**
     * Establishes a connection. The future completes on the event loop, and fails with an IOException or a Kafka
     * ApiException.
     *
     * @param timeout the timeout for each response once the socket is connected
     */
    CompletableFuture<Ready> connect(String host, int port, Duration timeout) {
        CompletableFuture<Ready> result = new CompletableFuture<>();
        ProtocolClient.connect(host, port, ApiVersionRanges.CATALOG, eventLoop, options(timeout))
                .thenCompose(client -> negotiate(client, timeout)
                        .thenCompose(
                                versions -> login(client, host, timeout).thenApply(done -> new Ready(client, versions)))
                        .whenComplete((ready, failure) -> {
                            if (failure != null) {
                                client.close();
                            }
                        }))
                .whenCompleteAsync(
                        (ready, failure) -> {
                            if (failure == null) {
                                result.complete(ready);
                            } else {
                                explain(host, port, Failures.cause(failure)).thenAccept(result::completeExceptionally);
                            }
                        },
                        eventLoop);
        return result;
    }

    /**
     * Diagnoses a connection that closed before it could be used. Mismatched security settings and untrusted
     * certificates result in an AuthenticationException, because retrying does not help. Called, and completes, on the
     * event loop.
     */
    CompletableFuture<Throwable> explain(String host, int port, Throwable failure) {
        if (failure instanceof AuthenticationException
                || hasCause(failure, SocketException.class)
                || hasCause(failure, UnknownHostException.class)
                || isTimeout(failure)) {
            // The cause is already clear, or there is no listener to probe.
            return CompletableFuture.completedFuture(failure);
        }
        if (hasCause(failure, CertificateException.class)) {
            return CompletableFuture.completedFuture(new SslAuthenticationException(failure.getMessage(), failure));
        }
        return probe(host, port).thenApply(found -> found.orElse(failure));
    }

    /** Returns whether the failure is a timeout. */
    static boolean isTimeout(Throwable failure) {
        return hasCause(failure, TimeoutException.class) || hasCause(failure, SslHandshakeTimeoutException.class);
    }

    /**
     * Probes a listener once for all connections that fail at the same time, to avoid adding load to a struggling
     * broker.
     */
    private CompletableFuture<Optional<Throwable>> probe(String host, int port) {
        String address = host + ":" + port;
        CompletableFuture<Optional<Throwable>> started = probes.get(address);
        if (started != null) {
            return started;
        }
        CompletableFuture<Optional<Throwable>> look = CompletableFuture.supplyAsync(
                        () -> check.mismatch(host, port, config.connectTimeout())
                                .<Throwable>map(found -> found),
                        probe -> NodeRuntime.SYSTEM
                                .thread("braid-client-check", probe)
                                .start())
                .exceptionally(any -> Optional.empty()) // fall back to the original failure
                .thenComposeAsync(
                        mismatch -> {
                            boolean mayWantLogin = mismatch.isEmpty()
                                    && config.tls().isPresent()
                                    && config.sasl().isEmpty();
                            return mayWantLogin ? probeSasl(host, port) : CompletableFuture.completedFuture(mismatch);
                        },
                        eventLoop)
                .thenApply(found -> {
                    probes.remove(address);
                    return found;
                });
        probes.put(address, look);
        return look;
    }

    /** Checks whether a TLS listener requires SASL. Unlike {@link ListenerCheck}, this works with any TLS context. */
    private CompletableFuture<Optional<Throwable>> probeSasl(String host, int port) {
        Duration timeout = config.connectTimeout();
        SaslHandshakeRequestData question = new SaslHandshakeRequestData().setMechanism("");
        return ProtocolClient.connect(host, port, ApiVersionRanges.CATALOG, eventLoop, options(timeout))
                .thenCompose(client -> client.send(ApiKeys.SASL_HANDSHAKE.id, SASL_HANDSHAKE_VERSION, question, timeout)
                        .thenApply(response -> wantedLogin(host + ":" + port, (SaslHandshakeResponseData) response))
                        .whenComplete((response, any) -> client.close()))
                .exceptionally(any -> Optional.empty());
    }

    private static Optional<Throwable> wantedLogin(String address, SaslHandshakeResponseData response) {
        return response.errorCode() == Errors.ILLEGAL_SASL_STATE.code()
                ? Optional.empty()
                : Optional.of(ListenerCheck.wantsLogin(address, response.mechanisms(), true));
    }

    private static boolean hasCause(Throwable failure, Class<? extends Exception> type) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (type.isInstance(cause)) {
                return true;
            }
        }
        return false;
    }

    private ConnectOptions options(Duration timeout) {
        return new ConnectOptions(config.clientId(), config.connectTimeout(), config.tls(), config.verifyHostname())
                .withHandshakeTimeout(timeout);
    }

    private CompletableFuture<ApiVersionRanges> negotiate(ProtocolClient client, Duration timeout) {
        return client.send(ApiKeys.API_VERSIONS.id, API_VERSIONS_VERSION, ClientSoftware.apiVersionsRequest(), timeout)
                .thenApply(reply -> {
                    ApiVersionsResponseData response = (ApiVersionsResponseData) reply;
                    Errors.forCode(response.errorCode()).maybeThrow();
                    return new ApiVersionRanges(response);
                });
    }

    private CompletableFuture<Void> login(ProtocolClient client, String host, Duration timeout) {
        return config.sasl()
                .map(login -> LoginExchange.run(client, login, host, timeout))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }
}
