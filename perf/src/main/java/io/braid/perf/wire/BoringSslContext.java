package io.braid.perf.wire;

import io.braid.perf.measure.Brokers;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;

/**
 * Provides BoringSSL to clients that open thousands of connections. With the JDK's TLS, their handshakes would take
 * most of the CPU from the brokers.
 */
public final class BoringSslContext {
    private BoringSslContext() {}

    /**
     * Returns a context that uses the client's truststore. Returns empty if TLS is off, BoringSSL is unavailable, or
     * the client has a certificate.
     */
    public static Optional<SslContext> of(Brokers brokers) throws IOException {
        AdminClientConfig config = new AdminClientConfig(brokers.forKafka());
        SecurityProtocol protocol =
                SecurityProtocol.forName(config.getString(AdminClientConfig.SECURITY_PROTOCOL_CONFIG));
        boolean secured = protocol == SecurityProtocol.SSL || protocol == SecurityProtocol.SASL_SSL;
        if (!secured || !checksNames(config) || !OpenSsl.isAvailable()) {
            return Optional.empty();
        }
        Map<String, Object> settings = new HashMap<>(config.values());
        settings.put("ssl.client.auth", "none"); // A server setting, but the factory requires it.
        try (DefaultSslEngineFactory files = new DefaultSslEngineFactory()) {
            files.configure(settings);
            if (files.keystore() != null) {
                return Optional.empty();
            }
            TrustManagerFactory trusted = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trusted.init(files.truststore());
            return Optional.of(SslContextBuilder.forClient()
                    .sslProvider(SslProvider.OPENSSL)
                    .trustManager(trusted)
                    .build());
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot set up TLS for the background clients", e);
        }
    }

    private static boolean checksNames(AdminClientConfig config) {
        return "https".equalsIgnoreCase(config.getString(SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG));
    }
}
