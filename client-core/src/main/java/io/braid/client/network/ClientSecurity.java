package io.braid.client.network;

import io.braid.client.ClientConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.security.auth.login.LoginException;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;

/**
 * Configures TLS and SASL for Braid's clients from Kafka client properties: {@code security.protocol}, {@code ssl.*}
 * and {@code sasl.*}. Other properties are ignored. Thread-safe; close it after the clients that use it.
 *
 * <p>The client reconnects when a session expires, instead of re-authenticating (KIP-368). A wrong password, an
 * untrusted certificate or the wrong security protocol fails immediately with AuthenticationException.
 */
public final class ClientSecurity implements AutoCloseable {
    /** Uses neither TLS nor SASL. */
    public static final ClientSecurity NONE = new ClientSecurity(Optional.empty(), false, Optional.empty());

    private final Optional<SslContext> tls;
    private final boolean verifiesHostname;
    private final Optional<JaasLogin> login;

    private ClientSecurity(Optional<SslContext> tls, boolean verifiesHostname, Optional<JaasLogin> login) {
        this.tls = tls;
        this.verifiesHostname = verifiesHostname;
        this.login = login;
    }

    /**
     * Reads the files that the properties refer to, and performs any part of the login that needs no broker. This
     * method blocks.
     *
     * @throws IllegalArgumentException with a one-line message, if the properties are invalid or the login fails
     */
    public static ClientSecurity of(Map<String, String> properties) {
        SecurityProtocol protocol = protocol(properties);
        if (protocol == SecurityProtocol.PLAINTEXT) {
            return NONE;
        }
        try {
            Map<String, Object> configs = new HashMap<>(Known.PROPERTIES.parse(properties));
            boolean hasTls = protocol == SecurityProtocol.SSL || protocol == SecurityProtocol.SASL_SSL;
            boolean hasLogin = protocol == SecurityProtocol.SASL_PLAINTEXT || protocol == SecurityProtocol.SASL_SSL;
            Object names = configs.get(SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG);
            return new ClientSecurity(
                    hasTls ? Optional.of(tls(configs)) : Optional.empty(),
                    names != null && !names.toString().isEmpty(),
                    hasLogin ? Optional.of(new JaasLogin(configs)) : Optional.empty());
        } catch (KafkaException | IllegalArgumentException | LoginException e) {
            throw new IllegalArgumentException(reason(e), e);
        } catch (NoClassDefFoundError e) { // kafka-clients parses tokens with Jackson, but does not depend on it
            throw new IllegalArgumentException("token authentication requires jackson-databind on the class path", e);
        }
    }

    /**
     * Returns a {@link ListenerCheck} for the properties. The check does not authenticate.
     *
     * @throws IllegalArgumentException as for {@link #of}
     */
    public static ListenerCheck check(Map<String, String> properties) {
        SecurityProtocol protocol = protocol(properties);
        boolean hasTls = protocol == SecurityProtocol.SSL || protocol == SecurityProtocol.SASL_SSL;
        if (protocol == SecurityProtocol.PLAINTEXT || protocol == SecurityProtocol.SSL) {
            return ListenerCheck.of(of(properties).tls(), Optional.empty());
        }
        return new ListenerCheck(
                hasTls ? Optional.of(new ListenerCheck.Tls(Optional.empty())) : Optional.empty(),
                Optional.of(properties.getOrDefault(SaslConfigs.SASL_MECHANISM, SaslConfigs.DEFAULT_SASL_MECHANISM)));
    }

    /** Returns whether this class reads the given property. */
    public static boolean isOne(String property) {
        return property.equals(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG)
                || Known.PROPERTIES.names().contains(property);
    }

    public Optional<SslContext> tls() {
        return tls;
    }

    /** Returns whether a broker's certificate must match its host name. */
    public boolean verifiesHostname() {
        return verifiesHostname;
    }

    public Optional<SaslLogin> login() {
        return login.map(one -> one);
    }

    /** Applies the TLS and SASL settings to a client builder. */
    public void applyTo(ClientConfig.Builder client) {
        tls.ifPresent(context -> client.tls(context, verifiesHostname));
        login.ifPresent(client::sasl);
    }

    @Override
    public void close() {
        login.ifPresent(JaasLogin::close);
    }

    private static SecurityProtocol protocol(Map<String, String> properties) {
        String name = properties.getOrDefault(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG, "PLAINTEXT");
        if (!SecurityProtocol.names().contains(name)) {
            throw new IllegalArgumentException(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG + "=" + name
                    + ": must be one of " + SecurityProtocol.names());
        }
        return SecurityProtocol.forName(name);
    }

    private static SslContext tls(Map<String, Object> configs) {
        Map<String, Object> settings = new HashMap<>(configs);
        settings.putIfAbsent("ssl.client.auth", "none"); // a server setting, but the factory requires it
        try (DefaultSslEngineFactory factory = new DefaultSslEngineFactory()) {
            factory.configure(settings);
            return new JdkSslContext(
                    factory.sslContext(),
                    true,
                    list(configs, SslConfigs.SSL_CIPHER_SUITES_CONFIG),
                    IdentityCipherSuiteFilter.INSTANCE,
                    ApplicationProtocolConfig.DISABLED,
                    ClientAuth.NONE,
                    Optional.ofNullable(list(configs, SslConfigs.SSL_ENABLED_PROTOCOLS_CONFIG))
                            .map(protocols -> protocols.toArray(String[]::new))
                            .orElse(null),
                    false);
        }
    }

    /** Returns a list setting, or null for the JVM's defaults if it is unset or empty. */
    private static List<String> list(Map<String, Object> configs, String name) {
        return configs.get(name) instanceof List<?> list && !list.isEmpty()
                ? list.stream().map(String::valueOf).toList()
                : null;
    }

    /** Initialized lazily, because most clients do not need it. */
    private static final class Known {
        static final ConfigDef PROPERTIES = new ConfigDef();

        static {
            SslConfigs.addClientSslSupport(PROPERTIES);
            SaslConfigs.addClientSaslSupport(PROPERTIES);
        }
    }

    /** Combines the messages of the outermost exception and the root cause. */
    private static String reason(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        String found = cause.getMessage() == null ? cause.toString() : cause.getMessage();
        String about = String.valueOf(failure.getMessage());
        return about.contains(found) ? about : about + ": " + found;
    }
}
