package io.braid.broker.authentication;

import io.braid.protocol.Principal;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.Optional;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.security.authenticator.SaslInternalConfigs;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/**
 * One authentication exchange on a connection, starting with the choice of mechanism. Its steps run sequentially.
 * Thread-safe.
 */
final class Login {
    private final NodeRuntime runtime;
    private final String mechanism;
    private final ListenerLogins.Attempt attempt;
    private final Optional<String> before;
    private boolean failed;

    /**
     * Starts an exchange.
     *
     * @param before the mechanism of the previous authentication, if the client is re-authenticating
     */
    Login(NodeRuntime runtime, String mechanism, ListenerLogins.Attempt attempt, Optional<String> before) {
        this.runtime = runtime;
        this.mechanism = mechanism;
        this.attempt = attempt;
        this.before = before;
    }

    String mechanism() {
        return mechanism;
    }

    /** Returns the name of the authenticating user, or an empty string if it is not known yet. */
    String user() {
        return attempt.user().get();
    }

    /**
     * Processes a message from the client.
     *
     * @return the response
     * @throws SaslException if the credentials are invalid or the client violates the mechanism's protocol
     * @throws KeysPendingException if the same message must be evaluated again later
     */
    synchronized byte[] evaluate(byte[] token) throws SaslException {
        if (before.isPresent() && !before.get().equals(mechanism)) {
            throw new SaslException("the client authenticated with " + before.get()
                    + " and cannot re-authenticate with another mechanism");
        }
        if (failed || isComplete()) { // Otherwise a client could change its principal without a new handshake.
            throw new SaslException("the client sent a message after authentication had ended");
        }
        failed = true;
        try {
            SaslLimits.checkMessage(mechanism, token);
            byte[] response = attempt.server().evaluateResponse(token);
            failed = false;
            return response == null ? new byte[0] : response;
        } catch (KeysPendingException e) {
            failed = false;
            throw e;
        } catch (AuthenticationException e) {
            throw e;
        } catch (RuntimeException | StackOverflowError e) { // Library parsers throw these on malformed input.
            throw new SaslException("malformed message: " + e, e);
        }
    }

    /** Returns whether the user still has the credentials that this login was checked against. */
    boolean credentialsUnchanged() {
        return attempt.unchanged().getAsBoolean();
    }

    synchronized boolean isComplete() {
        return attempt.server().isComplete();
    }

    /** Returns whether the completed exchange used a delegation token. */
    synchronized boolean usedDelegationToken() {
        // Parses the extension as Kafka's SCRAM server does, which accepts "true" in any case.
        return ScramMechanism.isScram(mechanism)
                && Boolean.parseBoolean(
                        (String) attempt.server().getNegotiatedProperty(ScramLoginModule.TOKEN_AUTH_CONFIG));
    }

    /** Returns the client's principal, which must not change during the lifetime of the connection. */
    synchronized Principal principal(ConnectionState connection) {
        String user = attempt.toUser().apply(attempt.server().getAuthorizationID());
        Principal principal = new Principal(Principal.ANONYMOUS.type(), user);
        SaslLimits.checkUser(principal.name());
        if (before.isPresent() && !connection.principal().equals(principal)) {
            throw new SaslAuthenticationException("the client previously authenticated as " + connection.principal());
        }
        return principal;
    }

    /**
     * Returns the session lifetime: the credentials' remaining lifetime capped at {@code maxMs}, or -1 for no limit.
     */
    synchronized long sessionMs(long maxMs) {
        Object endMs = attempt.server()
                .getNegotiatedProperty(SaslInternalConfigs.CREDENTIAL_LIFETIME_MS_SASL_NEGOTIATED_PROPERTY_KEY);
        if (!(endMs instanceof Long endsMs)) {
            return maxMs > 0 ? maxMs : -1;
        }
        long leftMs = Math.max(0, endsMs - runtime.wallMs());
        return maxMs > 0 ? Math.min(maxMs, leftMs) : leftMs;
    }
}
