package io.braid.client.network;

import io.braid.client.ClientConfig;
import io.braid.protocol.network.ConnectOptions;
import io.braid.protocol.network.ProtocolClient;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.net.SocketException;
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
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Makes connections ready for use: connected, by TLS if it is configured, versions negotiated, logged in. Owned by the event
 * loop that all of a client's connections are on.
 */
@SuppressWarnings("FutureReturnValueIgnored") // what hangs on a future takes its failure
final class Connector {
    /** Spoken by every broker since Kafka 2.4. */
    private static final short API_VERSIONS_VERSION = 3;

    private static final short SASL_HANDSHAKE_VERSION = 1;
    private static final int MOST_DOUBLINGS = 3;

    private final ClientConfig config;
    private final EventLoop eventLoop;
    private final ListenerCheck check;
    /** By address, what is being found out about a listener; empty if nothing speaks against it. */
    private final Map<String, CompletableFuture<Optional<Throwable>>> looks = new HashMap<>();

    Connector(ClientConfig config, EventLoop eventLoop) {
        this.config = config;
        this.eventLoop = eventLoop;
        this.check = ListenerCheck.of(config.tls(), config.sasl());
    }

    /**
     * For each answer on a new connection. Very many clients may have come to a broker before, and who gives up has to begin again behind all
     * others: so it doubles with each time in a row that it was too short.
     */
    Duration patience(int silences) {
        return config.connectTimeout().multipliedBy(1L << Math.min(silences, MOST_DOUBLINGS));
    }

    /** A connection that is ready for use. */
    record Ready(ProtocolClient client, ApiVersionRanges versions) {}

    /**
     * Fails with what went wrong, an IOException or an ApiException of Kafka's; completes on the event loop.
     *
     * @param patience for each answer once there is a connection
     */
    CompletableFuture<Ready> connect(String host, int port, Duration patience) {
        CompletableFuture<Ready> result = new CompletableFuture<>();
        ProtocolClient.connect(host, port, ApiVersionRanges.CATALOG, eventLoop, options(patience))
                .thenCompose(client -> negotiate(client, patience)
                        .thenCompose(versions ->
                                login(client, host, patience).thenApply(done -> new Ready(client, versions)))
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
     * Looks what is behind the end of a connection that never was of use: a listener that is to be talked to otherwise, or that cannot be
     * trusted, is an AuthenticationException, since trying again does not help. On the event loop, and completes there.
     */
    CompletableFuture<Throwable> explain(String host, int port, Throwable failure) {
        if (failure instanceof AuthenticationException
                || hasCause(failure, SocketException.class)
                || isSilence(failure)) {
            return CompletableFuture.completedFuture(failure); // it says all, or nobody is there who would
        }
        if (hasCause(failure, CertificateException.class)) {
            return CompletableFuture.completedFuture(new SslAuthenticationException(failure.getMessage(), failure));
        }
        return look(host, port).thenApply(found -> found.orElse(failure));
    }

    /** Whether the broker has not answered in time. */
    static boolean isSilence(Throwable failure) {
        return hasCause(failure, TimeoutException.class) || hasCause(failure, SslHandshakeTimeoutException.class);
    }

    /** Asks a listener once for all connections that end at the same time: a broker in trouble would only have more of it. */
    private CompletableFuture<Optional<Throwable>> look(String host, int port) {
        String address = host + ":" + port;
        CompletableFuture<Optional<Throwable>> begun = looks.get(address);
        if (begun != null) {
            return begun;
        }
        CompletableFuture<Optional<Throwable>> look = CompletableFuture.supplyAsync(
                        () -> check.mismatch(host, port, config.connectTimeout())
                                .<Throwable>map(found -> found),
                        Connector::runApart)
                .exceptionally(any -> Optional.empty()) // then the failure that led here says most
                .thenComposeAsync(
                        mismatch -> {
                            boolean mayWantLogin = mismatch.isEmpty()
                                    && config.tls().isPresent()
                                    && config.sasl().isEmpty();
                            return mayWantLogin ? askForLogin(host, port) : CompletableFuture.completedFuture(mismatch);
                        },
                        eventLoop)
                .thenApply(found -> {
                    looks.remove(address);
                    return found;
                });
        looks.put(address, look);
        return look;
    }

    private static void runApart(Runnable asking) {
        Thread thread = new Thread(asking, "braid-client-check");
        thread.setDaemon(true);
        thread.start();
    }

    /** The check can look behind TLS only with a context of the JDK; this can with any. */
    private CompletableFuture<Optional<Throwable>> askForLogin(String host, int port) {
        Duration patience = config.connectTimeout();
        SaslHandshakeRequestData question = new SaslHandshakeRequestData().setMechanism("");
        return ProtocolClient.connect(host, port, ApiVersionRanges.CATALOG, eventLoop, options(patience))
                .thenCompose(client -> call(client, ApiKeys.SASL_HANDSHAKE, SASL_HANDSHAKE_VERSION, question, patience)
                        .thenApply(answer -> wantedLogin(host + ":" + port, (SaslHandshakeResponseData) answer))
                        .whenComplete((answer, any) -> client.close()))
                .exceptionally(any -> Optional.empty());
    }

    private static Optional<Throwable> wantedLogin(String address, SaslHandshakeResponseData answer) {
        return answer.errorCode() == Errors.ILLEGAL_SASL_STATE.code()
                ? Optional.empty()
                : Optional.of(ListenerCheck.wantsLogin(address, answer.mechanisms(), true));
    }

    private static boolean hasCause(Throwable failure, Class<? extends Exception> type) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (type.isInstance(cause)) {
                return true;
            }
        }
        return false;
    }

    private ConnectOptions options(Duration patience) {
        return new ConnectOptions(config.clientId(), config.connectTimeout(), config.tls(), config.verifyHostname())
                .withHandshakeTimeout(patience);
    }

    private CompletableFuture<ApiVersionRanges> negotiate(ProtocolClient client, Duration patience) {
        return call(client, ApiKeys.API_VERSIONS, API_VERSIONS_VERSION, ClientSoftware.apiVersionsRequest(), patience)
                .thenApply(answer -> {
                    ApiVersionsResponseData response = (ApiVersionsResponseData) answer;
                    Errors.forCode(response.errorCode()).maybeThrow();
                    return new ApiVersionRanges(response);
                });
    }

    private CompletableFuture<Void> login(ProtocolClient client, String host, Duration patience) {
        return config.sasl()
                .map(login -> LoginExchange.run(client, login, host, patience))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    private static CompletableFuture<ApiMessage> call(
            ProtocolClient client, ApiKeys key, short version, ApiMessage request, Duration patience) {
        return client.send(key.id, version, request, patience);
    }
}
