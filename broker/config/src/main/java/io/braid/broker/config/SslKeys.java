package io.braid.broker.config;

import static io.braid.broker.config.ConfigKey.key;
import static io.braid.broker.config.ConfigType.bool;
import static io.braid.broker.config.ConfigType.oneOf;
import static io.braid.broker.config.ConfigType.secret;
import static io.braid.broker.config.ConfigType.text;

import io.braid.broker.config.ConfigType.Wire;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;

/** Kafka's keys for TLS on the listeners for clients. Each may be given for one listener alone, see {@link ListenerConfig}. */
public final class SslKeys {
    private static final ConfigType<String> STORE = ConfigType.of(Wire.STRING, "one of JKS, PKCS12, PEM", text -> {
        String type = text.toUpperCase(Locale.ROOT);
        ConfigType.require(List.of("JKS", "PKCS12", "PEM").contains(type));
        return type;
    });

    public static final ConfigKey<String> KEYSTORE_LOCATION = key(
            "ssl.keystore.location",
            text(),
            "",
            "",
            "File with the private key and the certificate chain that clients see.");
    public static final ConfigKey<String> KEYSTORE_TYPE = key(
            "ssl.keystore.type",
            STORE,
            "JKS",
            "",
            "What ssl.keystore.location is. A PEM file has the private key and its certificate chain.");
    public static final ConfigKey<String> KEYSTORE_PASSWORD =
            key("ssl.keystore.password", secret(), "", "", "Password of ssl.keystore.location; none for PEM.");
    public static final ConfigKey<String> KEY_PASSWORD = key(
            "ssl.key.password",
            secret(),
            "",
            "",
            "Password of the private key, if it has one of its own. An encrypted PEM key needs it.");
    public static final ConfigKey<String> KEYSTORE_KEY = key(
            "ssl.keystore.key",
            secret(),
            "",
            "",
            "The private key itself, in PEM, instead of ssl.keystore.location and with ssl.keystore.type=PEM.");
    public static final ConfigKey<String> KEYSTORE_CHAIN =
            key("ssl.keystore.certificate.chain", secret(), "", "", "The certificate chain of ssl.keystore.key, PEM.");
    public static final ConfigKey<String> TRUSTSTORE_LOCATION = key(
            "ssl.truststore.location",
            text(),
            "",
            "",
            "File with the certificates that sign those of clients. Not set: those that the JVM trusts.");
    public static final ConfigKey<String> TRUSTSTORE_TYPE =
            key("ssl.truststore.type", STORE, "JKS", "", "What ssl.truststore.location is.");
    public static final ConfigKey<String> TRUSTSTORE_PASSWORD = key(
            "ssl.truststore.password",
            secret(),
            "",
            "",
            "Password of ssl.truststore.location; without it the file is read but not checked.");
    public static final ConfigKey<String> TRUSTSTORE_CERTIFICATES = key(
            "ssl.truststore.certificates",
            secret(),
            "",
            "",
            "These certificates themselves, PEM, instead of ssl.truststore.location and with ssl.truststore.type=PEM.");
    public static final ConfigKey<String> CLIENT_AUTH = key(
            "ssl.client.auth",
            oneOf("none", "requested", "required"),
            "none",
            "",
            "Whether clients show a certificate. On a listener without SASL it says who they are.");
    public static final ConfigKey<SslPrincipalMapper> PRINCIPAL_RULES = key(
            "ssl.principal.mapping.rules",
            ConfigType.of(
                    Wire.STRING,
                    "a list of DEFAULT or RULE:pattern/replacement/[LU], separated by commas",
                    SslPrincipalMapper::fromRules),
            "DEFAULT",
            "",
            "Make a user's name of that in the certificate; the first that matches. DEFAULT takes it whole:"
                    + " CN=alice,O=example.");
    public static final ConfigKey<List<String>> PROTOCOLS = key(
            "ssl.enabled.protocols",
            ConfigType.listOf("a list of TLSv1.3, TLSv1.2 and older versions", false, text -> {
                ConfigType.require(text.matches("TLSv1(\\.[123])?|SSLv3|SSLv2Hello"));
                return text;
            }),
            "TLSv1.2,TLSv1.3",
            "",
            "Versions that clients may use. Those that the JVM disables are logged and not offered.");
    public static final ConfigKey<List<String>> CIPHERS = key(
            "ssl.cipher.suites",
            ConfigType.listOf("a list of the JDK's names, such as TLS_AES_128_GCM_SHA256", true, text -> text),
            "",
            "",
            "The only cipher suites that clients may use. Not set: the JVM's defaults.");
    public static final ConfigKey<String> PROVIDER = key(
            "ssl.provider",
            text(),
            "",
            "",
            "BoringSSL, or a provider of the JVM such as SunJSSE. Not set: [chosen by the other settings](../guides/security.md#tls-for-clients).");
    public static final ConfigKey<String> KEYMANAGER_ALGORITHM = key(
            "ssl.keymanager.algorithm", text(), "SunX509", "", "How the JVM chooses one of several keys in a store.");
    public static final ConfigKey<String> TRUSTMANAGER_ALGORITHM =
            key("ssl.trustmanager.algorithm", text(), "PKIX", "", "How the JVM checks certificates.");

    private static final String OF_CLIENTS = "It is for those who connect.";
    private static final String RENEWED =
            "A file is taken again when it changes, whatever names are in the new certificate.";

    /** Taken without an effect. */
    static final List<ConfigKey<?>> UNUSED = List.of(
            unused("ssl.protocol", text(), "TLSv1.3", "See ssl.enabled.protocols."),
            unused("ssl.endpoint.identification.algorithm", text(), "https", OF_CLIENTS),
            unused(
                    "ssl.secure.random.implementation",
                    text(),
                    "",
                    "Random numbers come from the provider's own generator."),
            unused("ssl.allow.dn.changes", bool(), "false", RENEWED),
            unused("ssl.allow.san.changes", bool(), "false", RENEWED));

    private SslKeys() {}

    static List<ConfigKey<?>> all() {
        return List.of(
                KEYSTORE_LOCATION,
                KEYSTORE_TYPE,
                KEYSTORE_PASSWORD,
                KEY_PASSWORD,
                KEYSTORE_KEY,
                KEYSTORE_CHAIN,
                TRUSTSTORE_LOCATION,
                TRUSTSTORE_TYPE,
                TRUSTSTORE_PASSWORD,
                TRUSTSTORE_CERTIFICATES,
                CLIENT_AUTH,
                PRINCIPAL_RULES,
                PROTOCOLS,
                CIPHERS,
                PROVIDER,
                KEYMANAGER_ALGORITHM,
                TRUSTMANAGER_ALGORITHM);
    }

    private static <T> ConfigKey<T> unused(String name, ConfigType<T> type, String defaultText, String why) {
        return key(name, type, defaultText, "", "").ignored(why);
    }
}
