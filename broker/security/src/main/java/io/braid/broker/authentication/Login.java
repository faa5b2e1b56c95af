package io.braid.broker.authentication;

import io.braid.protocol.Principal;
import io.braid.protocol.network.ConnectionState;
import java.util.Optional;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.security.authenticator.SaslInternalConfigs;

/** A login of one connection, from the choice of the mechanism on. Its steps come one after the other; thread-safe. */
final class Login {
    private final String mechanism;
    private final ListenerLogins.Attempt attempt;
    private final Optional<String> before;
    private boolean failed;

    /** @param before the mechanism of the last login, if the client is logged in */
    Login(String mechanism, ListenerLogins.Attempt attempt, Optional<String> before) {
        this.mechanism = mechanism;
        this.attempt = attempt;
        this.before = before;
    }

    String mechanism() {
        return mechanism;
    }

    /** Who tries; "" while that is not known. */
    String user() {
        return attempt.user().get();
    }

    /**
     * Takes a message of the client.
     *
     * @return the answer
     * @throws SaslException the client is not who it says, or breaks the rules of the mechanism
     * @throws KeysPendingException if the same message must be evaluated again later
     */
    synchronized byte[] evaluate(byte[] token) throws SaslException {
        if (before.isPresent() && !before.get().equals(mechanism)) {
            throw new SaslException("the client logged in by " + before.get() + " before, and comes again by another");
        }
        if (failed || isComplete()) { // or a client could change its principal without a new handshake
            throw new SaslException("the client sent a message after the end of the authentication");
        }
        failed = true;
        try {
            SaslLimits.checkMessage(mechanism, token);
            byte[] answer = attempt.server().evaluateResponse(token);
            failed = false;
            return answer == null ? new byte[0] : answer;
        } catch (KeysPendingException e) {
            failed = false;
            throw e;
        } catch (AuthenticationException e) {
            throw e;
        } catch (RuntimeException | StackOverflowError e) { // parsers in libraries, on malformed input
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

    /** Who the client is, which may not change while the connection lives. */
    synchronized Principal principal(ConnectionState connection) {
        Principal principal =
                new Principal(Principal.ANONYMOUS.type(), attempt.server().getAuthorizationID());
        SaslLimits.checkUser(principal.name());
        if (before.isPresent() && !connection.principal().equals(principal)) {
            throw new SaslAuthenticationException("the client was " + connection.principal() + " before");
        }
        return principal;
    }

    /** How long the login lasts: as its credentials do, and at most so long; -1 for as long as the connection. */
    synchronized long sessionMs(long maxMs) {
        Object endMs = attempt.server()
                .getNegotiatedProperty(SaslInternalConfigs.CREDENTIAL_LIFETIME_MS_SASL_NEGOTIATED_PROPERTY_KEY);
        if (!(endMs instanceof Long endsMs)) {
            return maxMs > 0 ? maxMs : -1;
        }
        long leftMs = Math.max(0, endsMs - System.currentTimeMillis());
        return maxMs > 0 ? Math.min(maxMs, leftMs) : leftMs;
    }
}
