package io.braid.quorum.raft;

import java.io.IOException;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/** The source of the Raft port's certificates. */
public interface RaftTls {
    /**
     * The managers for both sides of a connection.
     *
     * @param mutual whether the connecting side must present a certificate
     * @param jdkProvider whether the JDK's TLS provider must be used instead of BoringSSL
     */
    record Managers(X509ExtendedKeyManager keys, X509ExtendedTrustManager trust, boolean mutual, boolean jdkProvider) {}

    /**
     * Returns managers that follow renewals of the certificates. Blocks.
     *
     * @throws IOException if the certificates are unusable
     */
    Managers open() throws IOException;
}
