package io.braid.broker.tls;

import io.braid.broker.config.ListenerConfig;
import io.braid.broker.config.key.SslKeys;
import io.braid.protocol.Principal;
import io.braid.protocol.network.ListenerSecurity;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.netty.handler.ssl.OpenSslCertificateCompressionConfig;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Configures TLS on client listeners from Kafka's {@code ssl.*} settings. Stateless; blocks on file reads. */
public final class ListenerTls {
    private static final Logger LOG = LoggerFactory.getLogger(ListenerTls.class);

    /**
     * Disables certificate compression. Netty's default compresses the certificates for each client that supports it,
     * which saves a few hundred bytes but accounts for a quarter of a handshake's allocations.
     */
    private static final OpenSslCertificateCompressionConfig NOT_COMPRESSED =
            OpenSslCertificateCompressionConfig.newBuilder().build();

    private static final ApplicationProtocolConfig HTTP = new ApplicationProtocolConfig(
            ApplicationProtocolConfig.Protocol.ALPN,
            ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
            ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
            "h2",
            "http/1.1");

    private ListenerTls() {}

    /**
     * Returns a supplier of the listener's TLS context, which is rebuilt when its files change.
     *
     * @throws IOException with a one-line message that names the key, its value and the problem
     */
    public static Supplier<SslContext> contexts(ListenerConfig config, CertificateFiles files) throws IOException {
        return files.follow(
                "listener " + config.listener().name(), storeFiles(config), () -> context(config, files.expiry()));
    }

    static List<Path> storeFiles(ListenerConfig config) {
        return Stream.of(SslKeys.KEYSTORE_LOCATION, SslKeys.TRUSTSTORE_LOCATION)
                .map(config::get)
                .filter(location -> !location.isEmpty())
                .map(Path::of)
                .toList();
    }

    /** Returns the mapping from client certificates to principals. A client without a certificate is ANONYMOUS. */
    public static ListenerSecurity.PeerNames names(ListenerConfig config) {
        if (clientAuth(config) == ClientAuth.NONE) {
            return ListenerSecurity.PeerNames.ANONYMOUS;
        }
        SslPrincipalMapper rules = config.get(SslKeys.PRINCIPAL_RULES);
        return session -> name(session, rules);
    }

    private static Principal name(SSLSession session, SslPrincipalMapper rules) throws SSLException {
        String subject;
        try {
            subject = session.getPeerPrincipal().getName();
        } catch (SSLPeerUnverifiedException e) {
            return Principal.ANONYMOUS;
        }
        try {
            return new Principal(Principal.ANONYMOUS.type(), rules.getName(subject));
        } catch (IOException e) {
            throw new SSLException(
                    "no rule in " + SslKeys.PRINCIPAL_RULES + " matches the certificate of " + subject, e);
        }
    }

    private static SslContext context(ListenerConfig config, CertificateExpiry expiry) throws IOException {
        KeyStore keys = StoredKeys.keys(config);
        Optional<KeyStore> authorities = StoredKeys.trustStore(config);
        TlsProfile profile = TlsProfile.of(config, keys);
        KeyManagerFactory managers = keyManagers(config, keys);
        TrustManagerFactory trust = authorities.isPresent() ? trustManagers(config, authorities.get()) : null;
        ApplicationProtocolConfig alpn = config.isForStreams() ? HTTP : ApplicationProtocolConfig.DISABLED;
        try {
            SslContext context = profile.jdk().isPresent()
                    ? jdkContext(profile, managers, trust, clientAuth(config), alpn)
                    : SslContextBuilder.forServer(new OpenSslCachingX509KeyManagerFactory(managers))
                            .sslProvider(SslProvider.OPENSSL)
                            .option(OpenSslContextOption.CERTIFICATE_COMPRESSION_ALGORITHMS, NOT_COMPRESSED)
                            .clientAuth(clientAuth(config))
                            .protocols(profile.protocols())
                            .ciphers(profile.suites())
                            .trustManager(trust)
                            .applicationProtocolConfig(alpn)
                            .build();
            LOG.info(
                    "event=listener_secured listener={} provider={}",
                    config.listener().name(),
                    profile.jdk().isPresent() ? "JDK reason=\"" + profile.reason() + '"' : OpenSsl.versionString());
            expiry.onLoaded(config, keys, authorities.filter(any -> clientAuth(config) != ClientAuth.NONE));
            return context;
        } catch (SSLException | GeneralSecurityException | RuntimeException e) {
            throw config.unusable(SslKeys.KEYSTORE_LOCATION, StoredKeys.reason(e));
        }
    }

    /**
     * Bypasses Netty's builder, whose self-test for JDK server contexts initializes the Bouncy Castle provider and slows
     * down the start of a node.
     *
     * @param trust null for the JVM's trust store
     */
    private static SslContext jdkContext(
            TlsProfile profile,
            KeyManagerFactory keys,
            TrustManagerFactory trust,
            ClientAuth clientAuth,
            ApplicationProtocolConfig alpn)
            throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS", profile.jdk().orElseThrow());
        context.init(keys.getKeyManagers(), trust == null ? null : trust.getTrustManagers(), null);
        return new JdkSslContext(
                context,
                /* isClient= */ false,
                profile.suites(),
                IdentityCipherSuiteFilter.INSTANCE,
                alpn,
                clientAuth,
                profile.protocols().toArray(String[]::new),
                /* startTls= */ false);
    }

    private static ClientAuth clientAuth(ListenerConfig config) {
        return switch (config.get(SslKeys.CLIENT_AUTH)) {
            case "required" -> ClientAuth.REQUIRE;
            case "requested" -> ClientAuth.OPTIONAL;
            default -> ClientAuth.NONE;
        };
    }

    private static KeyManagerFactory keyManagers(ListenerConfig config, KeyStore keys) throws IOException {
        try {
            KeyManagerFactory managers = KeyManagerFactory.getInstance(config.get(SslKeys.KEYMANAGER_ALGORITHM));
            managers.init(keys, StoredKeys.keyPassword(config));
            return managers;
        } catch (GeneralSecurityException e) {
            throw config.unusable(SslKeys.KEYMANAGER_ALGORITHM, StoredKeys.reason(e));
        }
    }

    /** {@code authorities} is null for the JVM's trust store. */
    static TrustManagerFactory trustManagers(ListenerConfig config, KeyStore authorities) throws IOException {
        try {
            TrustManagerFactory managers = TrustManagerFactory.getInstance(config.get(SslKeys.TRUSTMANAGER_ALGORITHM));
            managers.init(authorities);
            return managers;
        } catch (GeneralSecurityException e) {
            throw config.unusable(SslKeys.TRUSTMANAGER_ALGORITHM, StoredKeys.reason(e));
        }
    }
}
