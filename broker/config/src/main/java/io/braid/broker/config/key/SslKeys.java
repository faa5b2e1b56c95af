package io.braid.broker.config.key;

import static io.braid.broker.config.value.ConfigKey.key;
import static io.braid.broker.config.value.ConfigKey.unused;
import static io.braid.broker.config.value.ConfigType.bool;
import static io.braid.broker.config.value.ConfigType.checked;
import static io.braid.broker.config.value.ConfigType.oneOf;
import static io.braid.broker.config.value.ConfigType.secret;
import static io.braid.broker.config.value.ConfigType.text;

import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigType;
import io.braid.broker.config.value.ConfigType.Wire;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;

/** Kafka's keys for TLS on client listeners. Each can be set per listener. See {@code ListenerConfig}. */
public final class SslKeys {
    private static final ConfigType<String> STORE = ConfigType.of(
            Wire.STRING,
            "one of JKS, PKCS12, PEM",
            checked(text -> text.toUpperCase(Locale.ROOT), List.of("JKS", "PKCS12", "PEM")::contains));

    public static final ConfigKey<String> KEYSTORE_LOCATION = key(
            "ssl.keystore.location",
            text(),
            "The key store file with the private key and the certificate chain that the node presents to"
                    + " clients.");
    public static final ConfigKey<String> KEYSTORE_TYPE = key(
            "ssl.keystore.type",
            STORE,
            "JKS",
            "The format of the key store. A PEM file contains the private key and its certificate chain.");
    public static final ConfigKey<String> KEYSTORE_PASSWORD = key(
            "ssl.keystore.password", secret(), "The password of the key store file. PEM files have no store password.");
    public static final ConfigKey<String> KEY_PASSWORD = key(
            "ssl.key.password",
            secret(),
            "The password of the private key, if it has a separate one. It is required for an encrypted PEM key.");
    public static final ConfigKey<String> KEYSTORE_KEY = key(
            "ssl.keystore.key",
            secret(),
            "The private key in PEM format, as an alternative to ssl.keystore.location. It requires"
                    + " ssl.keystore.type=PEM.");
    public static final ConfigKey<String> KEYSTORE_CHAIN = key(
            "ssl.keystore.certificate.chain", secret(), "The certificate chain for ssl.keystore.key, in PEM format.");
    public static final ConfigKey<String> TRUSTSTORE_LOCATION = key(
            "ssl.truststore.location",
            text(),
            "The trust store file with the CA certificates that sign client certificates. If not set, the"
                    + " JVM's trusted certificates are used.");
    public static final ConfigKey<String> TRUSTSTORE_TYPE =
            key("ssl.truststore.type", STORE, "JKS", "The format of the trust store.");
    public static final ConfigKey<String> TRUSTSTORE_PASSWORD = key(
            "ssl.truststore.password",
            secret(),
            "The password of the trust store file. If not set, the file is read without an integrity check.");
    public static final ConfigKey<String> TRUSTSTORE_CERTIFICATES = key(
            "ssl.truststore.certificates",
            secret(),
            "The trusted certificates in PEM format, as an alternative to ssl.truststore.location. They"
                    + " require ssl.truststore.type=PEM.");
    public static final ConfigKey<String> CLIENT_AUTH = key(
            "ssl.client.auth",
            oneOf("none", "requested", "required"),
            "none",
            "Controls whether clients present a certificate. On a listener without SASL, the certificate"
                    + " determines the client's principal.");
    public static final ConfigKey<SslPrincipalMapper> PRINCIPAL_RULES = key(
            "ssl.principal.mapping.rules",
            ConfigType.of(
                    Wire.STRING,
                    "a comma-separated list of DEFAULT or RULE:pattern/replacement/[LU]",
                    SslPrincipalMapper::fromRules),
            "DEFAULT",
            "The rules that map the distinguished name in a client certificate to a user name. The first"
                    + " matching rule applies. DEFAULT uses the full name, such as CN=alice,O=example.");
    public static final ConfigKey<List<String>> PROTOCOLS = key(
            "ssl.enabled.protocols",
            ConfigType.listOf(
                    "a list of TLSv1.3, TLSv1.2 and older versions",
                    false,
                    checked(text -> text.matches("TLSv1(\\.[123])?|SSLv3|SSLv2Hello"))),
            "TLSv1.2,TLSv1.3",
            "The TLS versions that clients can use. Versions that the JVM disables are logged and not offered.");
    public static final ConfigKey<List<String>> CIPHERS = key(
            "ssl.cipher.suites",
            ConfigType.listOf("a list of JDK cipher suite names, such as TLS_AES_128_GCM_SHA256", true, text -> text),
            "The cipher suites that clients can use. If not set, the JVM's defaults apply.");
    public static final ConfigKey<String> PROVIDER = key(
            "ssl.provider",
            text(),
            "The TLS implementation: BoringSSL, or a JVM provider such as SunJSSE. If not set, it is"
                    + " [chosen based on the other settings](../guides/security.md#tls-for-clients).");
    public static final ConfigKey<String> KEYMANAGER_ALGORITHM = key(
            "ssl.keymanager.algorithm",
            text(),
            "SunX509",
            "The algorithm with which the JVM selects a key from the key store.");
    public static final ConfigKey<String> TRUSTMANAGER_ALGORITHM = key(
            "ssl.trustmanager.algorithm", text(), "PKIX", "The algorithm with which the JVM validates certificates.");

    public static final ConfigKey<String> ENDPOINT_IDENTIFICATION = key(
            "ssl.endpoint.identification.algorithm",
            text(),
            "https",
            "With cluster.tls.from.listeners, an empty value disables host name verification between nodes.");

    private static final String RENEWED = "A changed file is reloaded regardless of the names in the new certificate.";

    /** Keys that are accepted but have no effect. */
    static final List<ConfigKey<?>> UNUSED = List.of(
            unused("ssl.protocol", text(), "TLSv1.3", "Use ssl.enabled.protocols instead."),
            unused(
                    "ssl.secure.random.implementation",
                    text(),
                    "",
                    "Random numbers come from the provider's own generator."),
            unused("ssl.allow.dn.changes", bool(), "false", RENEWED),
            unused("ssl.allow.san.changes", bool(), "false", RENEWED));

    private SslKeys() {}
}
