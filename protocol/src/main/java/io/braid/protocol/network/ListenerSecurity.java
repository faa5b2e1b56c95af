package io.braid.protocol.network;

import io.braid.protocol.Principal;
import io.netty.handler.ssl.SslContext;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;

/**
 * The security requirements of a listener. Immutable.
 *
 * @param tls supplies the TLS context for each new connection; empty for plaintext
 * @param names derives the principal from a TLS session
 * @param maxLoginBytes the maximum request size before SASL authentication, or 0 if SASL is not required
 */
public record ListenerSecurity(Optional<Supplier<SslContext>> tls, PeerNames names, int maxLoginBytes) {
    /** Accepts every client as {@link Principal#ANONYMOUS}. */
    public static final ListenerSecurity NONE = new ListenerSecurity(Optional.empty(), PeerNames.ANONYMOUS, 0);

    /** Derives a principal from a TLS session. Called on event loops. */
    @FunctionalInterface
    public interface PeerNames {
        PeerNames ANONYMOUS = session -> Principal.ANONYMOUS;

        /**
         * Returns the peer's principal.
         *
         * @throws SSLException if the certificate maps to no principal; the connection is closed and the message is
         *     logged
         */
        Principal of(SSLSession session) throws SSLException;
    }

    public ListenerSecurity {
        Objects.requireNonNull(tls, "tls");
        Objects.requireNonNull(names, "names");
        if (maxLoginBytes < 0) {
            throw new IllegalArgumentException("maxLoginBytes must not be negative: " + maxLoginBytes);
        }
    }

    /** Returns whether clients must authenticate with SASL before sending other requests. */
    public boolean requiresSasl() {
        return maxLoginBytes > 0;
    }
}
