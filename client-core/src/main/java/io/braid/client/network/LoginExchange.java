package io.braid.client.network;

import io.braid.protocol.network.ProtocolClient;
import io.braid.protocol.runtime.NodeRuntime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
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
        return NodeRuntime.SYSTEM.pool("braid-client-login", threads, 10, new LinkedBlockingQueue<>());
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
        return client.send(ApiKeys.SASL_HANDSHAKE.id, HANDSHAKE_VERSION, handshake, timeout)
                .thenAccept(response -> check((SaslHandshakeResponseData) response))
                .thenComposeAsync(offered -> start(client, login, host, timeout), HASHING);
    }

    private static void check(SaslHandshakeResponseData response) {
        if (response.errorCode() == Errors.UNSUPPORTED_SASL_MECHANISM.code()) {
            throw new UnsupportedSaslMechanismException(
                    "the broker supports only the SASL mechanisms " + response.mechanisms());
        }
        if (response.errorCode() == Errors.ILLEGAL_SASL_STATE.code()) {
            throw new IllegalSaslStateException(
                    "the listener does not use SASL: security.protocol must be PLAINTEXT or SSL");
        }
        Errors.forCode(response.errorCode()).maybeThrow();
    }

    private static CompletableFuture<Void> start(
            ProtocolClient client, SaslLogin login, String host, Duration timeout) {
        try {
            SaslClient sasl = login.newClient(host);
            byte[] first = sasl.hasInitialResponse() ? sasl.evaluateChallenge(new byte[0]) : new byte[0];
            return authenticate(client, sasl, first, timeout);
        } catch (SaslException e) {
            throw new SaslAuthenticationException(e.getMessage(), e);
        }
    }

    private static CompletableFuture<Void> authenticate(
            ProtocolClient client, SaslClient sasl, byte[] token, Duration timeout) {
        SaslAuthenticateRequestData request = new SaslAuthenticateRequestData().setAuthBytes(token);
        return client.send(ApiKeys.SASL_AUTHENTICATE.id, AUTHENTICATE_VERSION, request, timeout)
                .thenApply(response -> challengeIn((SaslAuthenticateResponseData) response))
                .thenComposeAsync(challenge -> onChallenge(client, sasl, challenge, timeout), HASHING);
    }

    private static byte[] challengeIn(SaslAuthenticateResponseData response) {
        if (response.errorCode() != Errors.NONE.code()) {
            throw Errors.forCode(response.errorCode()).exception(response.errorMessage());
        }
        return response.authBytes();
    }

    private static CompletableFuture<Void> onChallenge(
            ProtocolClient client, SaslClient sasl, byte[] challenge, Duration timeout) {
        try {
            byte[] next = sasl.isComplete() ? null : sasl.evaluateChallenge(challenge);
            if (next == null || (sasl.isComplete() && next.length == 0)) {
                return CompletableFuture.completedFuture(null);
            }
            return authenticate(client, sasl, next, timeout);
        } catch (SaslException e) {
            throw new SaslAuthenticationException(e.getMessage(), e);
        }
    }
}
