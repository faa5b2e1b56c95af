package io.braid.broker.tls;

import io.braid.broker.config.ListenerConfig;
import io.braid.broker.config.key.SslKeys;
import io.braid.broker.config.value.ConfigKey;
import io.braid.protocol.network.BoringSsl;
import io.netty.handler.ssl.OpenSsl;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.Provider;
import java.security.Security;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS provider, protocols and cipher suites of a listener. The JDK defines what is allowed, as it does for Kafka;
 * BoringSSL is used only if it allows no more than the JDK and accepts the same clients.
 *
 * <p>BoringSSL cannot disable TLS 1.3 suites, or use suites with DHE or with CBC and SHA-2, so
 * {@code ssl.cipher.suites} selects the JDK. It accepts only RSA, P-256 and P-384 keys, so client certificates and
 * other node keys do too. It cannot apply {@code java.security.properties}, {@code jdk.tls.namedGroups} or
 * {@code jdk.tls.server.*}, and is not used for protocols before TLS 1.2. Configured values that the JVM disables are
 * ignored ({@code event=tls_values_unused}), and the node does not start if none remain.
 *
 * @param jdk the JDK provider to use, or empty for BoringSSL
 * @param reason why the JDK provider is used; empty for BoringSSL
 */
record TlsProfile(Optional<Provider> jdk, String reason, List<String> protocols, List<String> suites) {
    private static final Logger LOG = LoggerFactory.getLogger(TlsProfile.class);

    /** The value of ssl.provider that selects BoringSSL even if clients send certificates. */
    private static final String BORING_SSL = "BoringSSL";

    /** BoringSSL cannot disable any of these. */
    private static final List<String> TLS_1_3_SUITES =
            List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

    private static final List<String> BORING_SSL_PROTOCOLS = List.of("TLSv1.2", "TLSv1.3");

    /**
     * Selects the profile of a listener.
     *
     * @throws IOException with a one-line message that names the key, its value and the cause
     */
    static TlsProfile of(ListenerConfig config, KeyStore keys) throws IOException {
        try {
            SSLContext context = context(config);
            SSLEngine engine = context.createSSLEngine();
            engine.setUseClientMode(false);
            List<String> protocols = usable(config, SslKeys.PROTOCOLS, engine.getEnabledProtocols());
            List<String> suites = config.get(SslKeys.CIPHERS).isEmpty()
                    ? List.of(engine.getEnabledCipherSuites())
                    : usable(config, SslKeys.CIPHERS, engine.getSupportedCipherSuites());
            if (!protocols.contains("TLSv1.3") && TLS_1_3_SUITES.containsAll(suites)) {
                throw config.unusable(
                        SslKeys.CIPHERS, "contains only TLSv1.3 suites, but " + SslKeys.PROTOCOLS + " omits TLSv1.3");
            }
            if (protocols.equals(List.of("TLSv1.3")) && Collections.disjoint(suites, TLS_1_3_SUITES)) {
                throw config.unusable(
                        SslKeys.CIPHERS,
                        "contains no TLSv1.3 suite, but TLSv1.3 is the only protocol in " + SslKeys.PROTOCOLS);
            }
            Optional<String> obstacle = obstacle(config, keys, protocols, suites);
            if (obstacle.isEmpty()) {
                List<String> available =
                        suites.stream().filter(OpenSsl::isCipherSuiteAvailable).toList();
                return new TlsProfile(Optional.empty(), "", protocols, available);
            }
            if (requestsBoringSsl(config)) {
                throw config.unusable(SslKeys.PROVIDER, "cannot be used because " + obstacle.get());
            }
            return new TlsProfile(Optional.of(context.getProvider()), obstacle.get(), protocols, suites);
        } catch (GeneralSecurityException e) {
            throw config.unusable(SslKeys.PROVIDER, StoredKeys.reason(e));
        }
    }

    private static Optional<String> obstacle(
            ListenerConfig config, KeyStore keys, List<String> protocols, List<String> suites)
            throws GeneralSecurityException {
        if (namesJdkProvider(config)) {
            return Optional.of(SslKeys.PROVIDER + " is set");
        }
        if (!config.get(SslKeys.CIPHERS).isEmpty()) {
            return Optional.of(SslKeys.CIPHERS + " is set");
        }
        if (!config.get(SslKeys.CLIENT_AUTH).equals("none") && !requestsBoringSsl(config)) {
            return Optional.of(SslKeys.CLIENT_AUTH + " is set, and BoringSSL rejects some client key types");
        }
        if (!BORING_SSL_PROTOCOLS.containsAll(protocols)) {
            return Optional.of(SslKeys.PROTOCOLS + " enables a protocol older than TLSv1.2");
        }
        if (protocols.contains("TLSv1.3") && !suites.containsAll(TLS_1_3_SUITES)) {
            return Optional.of("the JVM disables a TLSv1.3 cipher suite");
        }
        List<Certificate> own = new ArrayList<>();
        for (String alias : Collections.list(keys.aliases())) {
            if (keys.isKeyEntry(alias) && keys.getCertificate(alias) != null) {
                own.add(keys.getCertificate(alias));
            }
        }
        return BoringSsl.obstacle(own);
    }

    /** Returns the configured values that the JVM allows, and logs the others. */
    private static List<String> usable(ListenerConfig config, ConfigKey<List<String>> key, String[] allowed)
            throws IOException {
        List<String> usable =
                config.get(key).stream().filter(List.of(allowed)::contains).toList();
        if (usable.isEmpty()) {
            throw config.unusable(key, "cannot be used: this JVM allows only " + String.join(", ", allowed));
        }
        List<String> unused =
                config.get(key).stream().filter(one -> !usable.contains(one)).toList();
        if (!unused.isEmpty()) {
            LOG.warn(
                    "event=tls_values_unused listener={} key={} values=\"{}\" reason=\"unknown to or disabled in this JVM\"",
                    config.listener().name(),
                    key,
                    String.join(",", unused));
        }
        return usable;
    }

    private static boolean requestsBoringSsl(ListenerConfig config) {
        return config.get(SslKeys.PROVIDER).equalsIgnoreCase(BORING_SSL);
    }

    private static boolean namesJdkProvider(ListenerConfig config) {
        return !config.get(SslKeys.PROVIDER).isEmpty() && !requestsBoringSsl(config);
    }

    private static SSLContext context(ListenerConfig config) throws IOException, GeneralSecurityException {
        SSLContext context = namesJdkProvider(config)
                ? SSLContext.getInstance("TLS", provider(config))
                : SSLContext.getInstance("TLS");
        // Without trust managers, so that the JVM does not load its own certificates.
        context.init(null, new TrustManager[0], null);
        return context;
    }

    private static Provider provider(ListenerConfig config) throws IOException {
        Provider provider = Security.getProvider(config.get(SslKeys.PROVIDER));
        if (provider == null) {
            throw config.unusable(
                    SslKeys.PROVIDER,
                    "must be " + BORING_SSL + " or a provider of this JVM: "
                            + Stream.of(Security.getProviders())
                                    .filter(one -> one.getService("SSLContext", "TLS") != null)
                                    .map(Provider::getName)
                                    .toList());
        }
        return provider;
    }
}
