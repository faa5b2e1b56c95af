package io.braid.broker.mirror.source;

import io.braid.broker.config.key.LinkLoginKeys;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Utils;

/**
 * The addresses and client settings of a source cluster. Settings come from a request, so only keys on an allow list
 * reach Kafka's client classes: none of them names a file or loads a class, except in {@link PermittedLogins}. No message of this class contains a
 * setting's secret. Immutable.
 */
public final class SourceSettings {

    private static final String PROTOCOL = AdminClientConfig.SECURITY_PROTOCOL_CONFIG;
    private static final String CLIENT_ID = AdminClientConfig.CLIENT_ID_CONFIG;
    private static final String TIMEOUT = AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG;
    private static final int DEFAULT_TIMEOUT_MS = 30_000;

    private static final Set<String> TLS_KEYS = Set.of(
            SslConfigs.SSL_PROTOCOL_CONFIG,
            SslConfigs.SSL_ENABLED_PROTOCOLS_CONFIG,
            SslConfigs.SSL_CIPHER_SUITES_CONFIG,
            SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG,
            SslConfigs.SSL_TRUSTSTORE_TYPE_CONFIG,
            SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG,
            SslConfigs.SSL_KEYSTORE_TYPE_CONFIG,
            SslConfigs.SSL_KEYSTORE_CERTIFICATE_CHAIN_CONFIG,
            SslConfigs.SSL_KEYSTORE_KEY_CONFIG,
            SslConfigs.SSL_KEY_PASSWORD_CONFIG);

    private final List<InetSocketAddress> bootstrap;
    private final SortedMap<String, String> accepted;
    private final List<String> ignored;

    private SourceSettings(
            List<InetSocketAddress> bootstrap, SortedMap<String, String> accepted, List<String> ignored) {
        this.bootstrap = List.copyOf(bootstrap);
        this.accepted = accepted;
        this.ignored = List.copyOf(ignored);
    }

    /**
     * Validates the settings of a link without any I/O. Other security settings are rejected, because ignoring them
     * would change how the broker authenticates; all remaining keys are {@linkplain #ignored ignored}.
     *
     * @param bootstrapServers {@code HOST:PORT} addresses, separated by commas
     * @param logins the logins whose settings are all accepted
     * @throws IllegalArgumentException with a one-line message that names the key and the fix
     */
    public static SourceSettings of(String bootstrapServers, Map<String, String> settings, PermittedLogins logins) {
        List<InetSocketAddress> servers = addresses(bootstrapServers);
        SecurityProtocol protocol = protocol(settings);
        boolean hasLogin = protocol == SecurityProtocol.SASL_SSL || protocol == SecurityProtocol.SASL_PLAINTEXT;
        Map<String, String> sasl = SourceLogin.saslSettings(settings);
        boolean permitted = hasLogin && logins.permits(servers, sasl);
        if (hasLogin && !permitted && SourceLogin.needsPermission(sasl)) {
            throw new IllegalArgumentException(SourceLogin.privilegedKey(sasl).orElseThrow()
                    + " is not permitted for this source; use PLAIN, SCRAM or OAUTHBEARER,"
                    + " or add a file with the same bootstrap.servers, security.protocol and sasl.* settings to "
                    + LinkLoginKeys.FILES.name() + " on every broker");
        }
        SortedMap<String, String> accepted = new TreeMap<>();
        List<String> ignored = new ArrayList<>();
        new TreeMap<>(settings).forEach((key, value) -> {
            if (TLS_KEYS.contains(key)
                    || SourceLogin.KEYS.contains(key)
                    || (permitted && sasl.containsKey(key))
                    || Set.of(PROTOCOL, CLIENT_ID, TIMEOUT).contains(key)) {
                accepted.put(key, value.strip());
            } else if (key.startsWith("ssl.") || key.startsWith("sasl.") || key.startsWith("security.")) {
                throw new IllegalArgumentException(rejection(key));
            } else {
                ignored.add(key);
            }
        });

        accepted.put(PROTOCOL, protocol.name);
        checkTypes(accepted);
        usePem(accepted, SslConfigs.SSL_TRUSTSTORE_TYPE_CONFIG, SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG);
        usePem(accepted, SslConfigs.SSL_KEYSTORE_TYPE_CONFIG, SslConfigs.SSL_KEYSTORE_KEY_CONFIG);
        if (!hasLogin) {
            ignoreAll(SourceLogin.KEYS, accepted, ignored);
        } else if (!permitted) {
            SourceLogin.check(accepted);
        }
        if (protocol == SecurityProtocol.PLAINTEXT || protocol == SecurityProtocol.SASL_PLAINTEXT) {
            ignoreAll(TLS_KEYS, accepted, ignored);
        }
        ignored.sort(null);
        return new SourceSettings(servers, accepted, ignored);
    }

    /** Returns the bootstrap servers, unresolved. */
    public List<InetSocketAddress> bootstrap() {
        return bootstrap;
    }

    /** Returns the settings that take effect. They contain secrets: store them, but never show them. */
    public Map<String, String> accepted() {
        return new TreeMap<>(accepted);
    }

    /** Returns the keys that have no effect, sorted. Report them to the user. */
    public List<String> ignored() {
        return ignored;
    }

    /** Returns {@code client.id}, by which the source's quotas and logs identify the link. */
    public String clientId(String link) {
        return accepted.getOrDefault(CLIENT_ID, "braid-mirror-" + link);
    }

    /** Returns {@code request.timeout.ms}. */
    public int requestTimeoutMs() {
        return accepted.containsKey(TIMEOUT) ? Integer.parseInt(accepted.get(TIMEOUT)) : DEFAULT_TIMEOUT_MS;
    }

    /**
     * Creates an admin client with its own thread. Blocks to resolve addresses and to fetch an OAuth token.
     *
     * @throws org.apache.kafka.common.KafkaException if no address resolves, or a key or certificate is invalid
     */
    public Admin newAdmin(String link) {
        return Admin.create(adminConfigs(link));
    }

    /** Like {@link #newAdmin(String)} for a broker, whose heap the source must not exhaust. */
    public Admin newAdmin(String link, AdminResponses responses) {
        return BoundedAdmin.create(new AdminClientConfig(adminConfigs(link)), responses);
    }

    private Map<String, Object> adminConfigs(String link) {
        Map<String, Object> configs = new HashMap<>(accepted);
        configs.put(
                AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG,
                bootstrap.stream().map(SourceSettings::format).distinct().toList());
        configs.put(CLIENT_ID, clientId(link));
        configs.put(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, requestTimeoutMs());
        configs.put(AdminClientConfig.METRIC_REPORTER_CLASSES_CONFIG, "");
        configs.put(AdminClientConfig.ENABLE_METRICS_PUSH_CONFIG, false);
        return configs;
    }

    /** Returns an address as {@code HOST:PORT}. */
    public static String format(InetSocketAddress address) {
        return Utils.formatAddress(address.getHostString(), address.getPort());
    }

    private static String rejection(String key) {
        if (key.startsWith("ssl.truststore.")) {
            return key + " is not allowed, because brokers do not open files that a link names; put the PEM"
                    + " certificates in " + SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG;
        }
        if (key.startsWith("ssl.keystore.")) {
            return key + " is not allowed, because brokers do not open files that a link names; put the PEM key in "
                    + SslConfigs.SSL_KEYSTORE_KEY_CONFIG + " and its certificates in "
                    + SslConfigs.SSL_KEYSTORE_CERTIFICATE_CHAIN_CONFIG;
        }
        return key + " is not allowed in the settings of a link; remove it";
    }

    private static SecurityProtocol protocol(Map<String, String> settings) {
        String name =
                settings.getOrDefault(PROTOCOL, SecurityProtocol.PLAINTEXT.name).strip();
        try {
            return SecurityProtocol.forName(name);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    PROTOCOL + "=" + name + " is unknown; use one of " + SecurityProtocol.names(), e);
        }
    }

    /** Parses the numbers and lists. Kafka's messages quote the value, so secrets and class names are left out. */
    private static void checkTypes(Map<String, String> settings) {
        ConfigDef known = new ConfigDef()
                .define(
                        TIMEOUT,
                        ConfigDef.Type.INT,
                        DEFAULT_TIMEOUT_MS,
                        ConfigDef.Range.between(1_000, 600_000),
                        ConfigDef.Importance.LOW,
                        "");
        SslConfigs.addClientSslSupport(known);
        SaslConfigs.addClientSaslSupport(known);
        settings.forEach((key, value) -> {
            ConfigDef.ConfigKey definition = known.configKeys().get(key);
            if (definition == null || definition.type.isSensitive() || definition.type == ConfigDef.Type.CLASS) {
                return;
            }
            try {
                Object parsed = ConfigDef.parseType(key, value, definition.type);
                if (definition.validator != null) {
                    definition.validator.ensureValid(key, parsed);
                }
            } catch (ConfigException e) {
                throw new IllegalArgumentException(e.getMessage(), e);
            }
        });
    }

    /** Sets the store's type, which is PEM if the settings contain the store and meaningless otherwise. */
    private static void usePem(Map<String, String> settings, String typeKey, String contentKey) {
        if (settings.containsKey(contentKey)) {
            settings.put(typeKey, "PEM");
        } else {
            settings.remove(typeKey);
        }
    }

    private static void ignoreAll(Set<String> keys, Map<String, String> accepted, List<String> ignored) {
        for (String key : keys) {
            if (accepted.remove(key) != null) {
                ignored.add(key);
            }
        }
    }

    static List<InetSocketAddress> addresses(String servers) {
        List<InetSocketAddress> addresses = new ArrayList<>();
        for (String server : servers.split(",", -1)) {
            String address = server.strip();
            String host = Utils.getHost(address);
            int port = host == null || address.matches(".*:[0-9]{6,}") ? 0 : Utils.getPort(address);
            if (port < 1 || port > 0xFFFF || host.isEmpty()) {
                throw new IllegalArgumentException(
                        "the source address \"" + address + "\" is invalid; use HOST:PORT, separated by commas");
            }
            addresses.add(InetSocketAddress.createUnresolved(host, port));
        }
        return addresses;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof SourceSettings that
                && bootstrap.equals(that.bootstrap)
                && accepted.equals(that.accepted);
    }

    @Override
    public int hashCode() {
        return bootstrap.hashCode();
    }

    @Override
    public String toString() {
        return String.join(",", bootstrap.stream().map(SourceSettings::format).toList());
    }
}
