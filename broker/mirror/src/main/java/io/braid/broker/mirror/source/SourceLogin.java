package io.braid.broker.mirror.source;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;

/** Restricts the SASL settings of a link to logins that use no file, class or URL of the link's choice. Stateless. */
final class SourceLogin {

    private static final String MECHANISM = SaslConfigs.SASL_MECHANISM;
    private static final String JAAS = SaslConfigs.SASL_JAAS_CONFIG;
    private static final String HANDLER = SaslConfigs.SASL_LOGIN_CALLBACK_HANDLER_CLASS;
    private static final String TOKEN_URL = SaslConfigs.SASL_OAUTHBEARER_TOKEN_ENDPOINT_URL;

    static final Set<String> KEYS = Set.of(
            MECHANISM,
            JAAS,
            HANDLER,
            TOKEN_URL,
            SaslConfigs.SASL_OAUTHBEARER_CLIENT_CREDENTIALS_CLIENT_ID,
            SaslConfigs.SASL_OAUTHBEARER_CLIENT_CREDENTIALS_CLIENT_SECRET,
            SaslConfigs.SASL_OAUTHBEARER_SCOPE,
            SaslConfigs.SASL_OAUTHBEARER_SCOPE_CLAIM_NAME,
            SaslConfigs.SASL_OAUTHBEARER_SUB_CLAIM_NAME,
            SaslConfigs.SASL_OAUTHBEARER_HEADER_URLENCODE,
            SaslConfigs.SASL_LOGIN_CONNECT_TIMEOUT_MS,
            SaslConfigs.SASL_LOGIN_READ_TIMEOUT_MS);

    private static final String KAFKA = "org.apache.kafka.common.security.";
    private static final String OAUTHBEARER = "OAUTHBEARER";
    private static final String TOKEN_HANDLER = KAFKA + "oauthbearer.OAuthBearerLoginCallbackHandler";
    private static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";

    private static final Map<String, String> MODULES = Map.ofEntries(
            Map.entry("PLAIN", KAFKA + "plain.PlainLoginModule"),
            Map.entry("SCRAM-SHA-256", KAFKA + "scram.ScramLoginModule"),
            Map.entry("SCRAM-SHA-512", KAFKA + "scram.ScramLoginModule"),
            Map.entry(OAUTHBEARER, KAFKA + "oauthbearer.OAuthBearerLoginModule"));

    private static final Set<String> OPTIONS =
            Set.of("username", "password", "tokenauth", "clientId", "clientSecret", "scope");

    private SourceLogin() {}

    /** Returns the {@code sasl.*} settings and the protocol, which decides whether the credentials are encrypted. */
    static Map<String, String> saslSettings(Map<String, String> settings) {
        Map<String, String> sasl = new HashMap<>();
        settings.forEach((key, value) -> {
            if (key.startsWith("sasl.")) {
                sasl.put(key, value.strip());
            } else if (key.equals(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG)) {
                sasl.put(key, value.strip().toUpperCase(Locale.ROOT));
            }
        });
        return sasl;
    }

    /** Returns whether the settings use Kerberos or a plugin. See {@link PermittedLogins}. */
    static boolean needsPermission(Map<String, String> sasl) {
        return privilegedKey(sasl).isPresent();
    }

    /** Returns the setting that selects Kerberos or a plugin. */
    static Optional<String> privilegedKey(Map<String, String> sasl) {
        String mechanism = sasl.getOrDefault(MECHANISM, SaslConfigs.DEFAULT_SASL_MECHANISM);
        return MODULES.containsKey(mechanism)
                ? sasl.keySet().stream()
                        .filter(key -> key.endsWith(".class") && !sasl.get(key).equals(TOKEN_HANDLER))
                        .sorted()
                        .findFirst()
                : Optional.of(MECHANISM + "=" + mechanism);
    }

    /** Throws an IllegalArgumentException unless a login that needs no permission is valid. */
    static void check(Map<String, String> settings) {
        String mechanism = settings.getOrDefault(MECHANISM, SaslConfigs.DEFAULT_SASL_MECHANISM);

        Map<String, ?> options = options(settings.getOrDefault(JAAS, ""), MODULES.get(mechanism));
        if (mechanism.equals(OAUTHBEARER)) {
            checkTokenSource(settings);
        } else if (settings.containsKey(HANDLER)) {
            throw new IllegalArgumentException(HANDLER + " is not allowed with " + mechanism + "; remove it");
        } else if (!options.containsKey("username") || !options.containsKey("password")) {
            throw new IllegalArgumentException(JAAS + " lacks credentials; add username=\"...\" password=\"...\"");
        }
    }

    private static Map<String, ?> options(String jaas, String module) {
        List<AppConfigurationEntry> entries;
        try {
            entries = JaasContext.loadClientContext(Map.of(JAAS, new Password(jaas)))
                    .configurationEntries();
        } catch (IllegalArgumentException | KafkaException e) {
            entries = List.of(); // the parser's message may quote a password
        }
        if (entries.size() != 1 || !entries.get(0).getLoginModuleName().equals(module)) {
            throw new IllegalArgumentException(JAAS + " is missing, malformed or does not match " + MECHANISM
                    + "; use the form: " + module + " required OPTION=\"VALUE\" ...;");
        }
        Map<String, ?> options = entries.get(0).getOptions();
        if (!options.keySet().stream().allMatch(name -> OPTIONS.contains(name) || name.startsWith("extension_"))) {
            throw new IllegalArgumentException(JAAS + " has an option that links do not allow; use only "
                    + String.join(", ", OPTIONS.stream().sorted().toList()) + " and extension_NAME");
        }
        return options;
    }

    private static void checkTokenSource(Map<String, String> settings) {
        if (!TOKEN_HANDLER.equals(settings.get(HANDLER))) {
            throw new IllegalArgumentException("OAUTHBEARER requires " + HANDLER + "=" + TOKEN_HANDLER);
        }
        String url = settings.getOrDefault(TOKEN_URL, "");
        if (!url.startsWith("https://") && !url.startsWith("http://")) {
            throw new IllegalArgumentException("OAUTHBEARER requires an HTTP or HTTPS URL in " + TOKEN_URL);
        }
        if (Arrays.stream(System.getProperty(ALLOWED_URLS, "").split(",", -1))
                .map(String::strip)
                .noneMatch(url::equals)) {
            throw new IllegalArgumentException(TOKEN_URL + " is not an allowed URL; add it to the system property "
                    + ALLOWED_URLS + " of every broker");
        }
    }
}
