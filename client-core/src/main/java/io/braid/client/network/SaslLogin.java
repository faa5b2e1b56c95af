package io.braid.client.network;

import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;

/**
 * Authenticates a client with any mechanism for which a {@link SaslClient} exists. Implementations must be thread-safe.
 */
public interface SaslLogin {
    /** Returns the name of the mechanism, such as {@code PLAIN}. */
    String mechanism();

    /**
     * Creates a SASL client for one connection. Called on a thread of the client library, and must not block.
     *
     * @throws SaslException if the SASL client cannot be created; the connection then fails and is retried
     */
    SaslClient newClient(String host) throws SaslException;

    /** Returns a SASL/PLAIN login. PLAIN sends the name and password in clear text, so use it only over TLS. */
    static SaslLogin plain(String name, String password) {
        return new PlainLogin(name, password);
    }
}
