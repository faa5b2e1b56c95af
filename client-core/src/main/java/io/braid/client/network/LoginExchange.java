package io.braid.client.network;

import io.braid.protocol.network.ProtocolClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.errors.IllegalSaslStateException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.UnsupportedSaslMechanismException;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Authenticates a connection with a SaslHandshake request followed by one SaslAuthenticate request per message of the
 * mechanism. Stateless.
 */
public final class LoginExchange {
    private static final short HANDSHAKE_VERSION = 1;
    private static final short AUTHENTICATE_VERSION = 1;

    /**
     * The threads that compute SASL messages, because hashing a password can take milliseconds. Tasks run in order, so
     * that the first of many authentications does not have to wait for the last.
     */
    private static final Executor HASHING = hashing();

    private LoginExchange() {}

    private static Executor hashing() {
        int threads = Runtime.getRuntime().availableProcessors();
        ThreadPoolExecutor pool =
                new ThreadPoolExecutor(threads, threads, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
                    Thread thread = new Thread(task, "braid-client-login");
                    thread.setDaemon(true);
                    return thread;
                });
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /**
     * Authenticates the connection. The future fails with a SaslAuthenticationException or an
     * UnsupportedSaslMechanismException if the broker rejects it.
     *
     * @param client must support both request types
     * @param timeout applies to each response
     */
    public static CompletableFuture<Void> run(ProtocolClient client, SaslLogin login, String host, Duration timeout) {
        SaslHandshakeRequestData handshake = new SaslHandshakeRequestData().setMechanism(login.mechanism());
        return call(client, ApiKeys.SASL_HANDSHAKE, HANDSHAKE_VERSION, handshake, timeout, reply -> {
                    SaslHandshakeResponseData response = (SaslHandshakeResponseData) reply;
                    if (response.errorCode() == Errors.UNSUPPORTED_SASL_MECHANISM.code()) {
                        throw new UnsupportedSaslMechanismException(
                                "the broker supports only the SASL mechanisms " + response.mechanisms());
                    }
                    if (response.errorCode() == Errors.ILLEGAL_SASL_STATE.code()) {
                        throw new IllegalSaslStateException(
                                "the listener does not use SASL: security.protocol must be PLAINTEXT or SSL");
                    }
                    Errors.forCode(response.errorCode()).maybeThrow();
                    return response;
                })
                .thenComposeAsync(
                        offered -> {
                            try {
                                SaslClient sasl = login.newClient(host);
                                byte[] first =
                                        sasl.hasInitialResponse() ? sasl.evaluateChallenge(new byte[0]) : new byte[0];
                                return authenticate(client, sasl, first, timeout);
                            } catch (SaslException e) {
                                return CompletableFuture.failedFuture(
                                        new SaslAuthenticationException(e.getMessage(), e));
                            }
                        },
                        HASHING);
    }

    private static CompletableFuture<Void> authenticate(
            ProtocolClient client, SaslClient sasl, byte[] token, Duration timeout) {
        SaslAuthenticateRequestData request = new SaslAuthenticateRequestData().setAuthBytes(token);
        return call(client, ApiKeys.SASL_AUTHENTICATE, AUTHENTICATE_VERSION, request, timeout, reply -> {
                    SaslAuthenticateResponseData response = (SaslAuthenticateResponseData) reply;
                    if (response.errorCode() != Errors.NONE.code()) {
                        throw Errors.forCode(response.errorCode()).exception(response.errorMessage());
                    }
                    return response.authBytes();
                })
                .thenComposeAsync(
                        challenge -> {
                            try {
                                byte[] next = sasl.isComplete() ? null : sasl.evaluateChallenge(challenge);
                                if (next == null || (sasl.isComplete() && next.length == 0)) {
                                    return CompletableFuture.completedFuture(null);
                                }
                                return authenticate(client, sasl, next, timeout);
                            } catch (SaslException e) {
                                return CompletableFuture.failedFuture(
                                        new SaslAuthenticationException(e.getMessage(), e));
                            }
                        },
                        HASHING);
    }

    private static <T> CompletableFuture<T> call(
            ProtocolClient client,
            ApiKeys key,
            short version,
            ApiMessage request,
            Duration timeout,
            Function<ApiMessage, T> read) {
        return client.send(key.id, version, request, timeout).thenApply(read);
    }
}
