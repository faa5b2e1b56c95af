package io.braid.protocol.network;

import io.netty.handler.ssl.OpenSsl;
import java.security.PublicKey;
import java.security.cert.Certificate;
import java.security.interfaces.ECPublicKey;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Decides whether the faster BoringSSL can replace the JDK's TLS provider. Stateless. */
public final class BoringSsl {
    /** System properties that restrict the JDK's provider. BoringSSL does not apply them. */
    private static final List<String> JVM_POLICY = List.of(
            "java.security.properties",
            "jdk.tls.namedGroups",
            "jdk.tls.server.cipherSuites",
            "jdk.tls.server.protocols",
            "jdk.tls.server.SignatureSchemes");

    private BoringSsl() {}

    /**
     * Returns why the JDK's provider is required, or empty if BoringSSL can be used.
     *
     * @param own the certificates of this side's private keys
     */
    public static Optional<String> obstacle(Collection<? extends Certificate> own) {
        if (!OpenSsl.isAvailable()) {
            return Optional.of("BoringSSL is not available on this platform");
        }
        return JVM_POLICY.stream()
                .filter(property -> System.getProperty(property) != null)
                .map(property -> "the system property " + property + " is set")
                .findFirst()
                .or(() -> own.stream()
                        .map(Certificate::getPublicKey)
                        .filter(key -> !isSupported(key))
                        .map(key -> "the certificate's key is not RSA, P-256 or P-384")
                        .findFirst());
    }

    /** Returns whether BoringSSL both signs with such a key and accepts it from a peer. */
    private static boolean isSupported(PublicKey key) {
        return key instanceof ECPublicKey ec
                ? ec.getParams().getOrder().bitLength() <= 384
                : key.getAlgorithm().equals("RSA");
    }
}
