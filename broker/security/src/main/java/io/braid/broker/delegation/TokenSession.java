package io.braid.broker.delegation;

import io.braid.protocol.Principal;
import io.braid.protocol.network.RequestContext;
import java.util.function.BooleanSupplier;

/**
 * The attribute of a connection that describes its latest SASL authentication.
 *
 * @param userDeleted whether the user has been deleted since
 */
public record TokenSession(boolean usedToken, BooleanSupplier userDeleted) {
    /**
     * Returns whether the sender of a request may manage tokens. As in Kafka, it must have authenticated, and not with
     * a token, which could otherwise extend its own access. So could a deleted user. Only the broker that
     * holds the connection knows that.
     */
    static boolean mayManageTokens(RequestContext request) {
        return !request.isForwarded()
                && !request.principal().equals(Principal.ANONYMOUS)
                && request.connection()
                        .get(TokenSession.class)
                        .filter(session ->
                                session.usedToken() || session.userDeleted().getAsBoolean())
                        .isEmpty();
    }
}
