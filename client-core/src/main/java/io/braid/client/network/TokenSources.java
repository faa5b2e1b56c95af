package io.braid.client.network;

import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;

/**
 * Allows OAuth token sources in command-line programs. To guard against untrusted settings, Kafka's classes use only
 * URLs and files that are on a JVM-wide allow list. The user of a command has chosen the settings, so they can be
 * trusted. Stateless.
 */
public final class TokenSources {
    private static final List<String> FILES = List.of(
            SaslConfigs.SASL_OAUTHBEARER_ASSERTION_FILE,
            SaslConfigs.SASL_OAUTHBEARER_ASSERTION_PRIVATE_KEY_FILE,
            SaslConfigs.SASL_OAUTHBEARER_ASSERTION_TEMPLATE_FILE);

    private TokenSources() {}

    /** Adds the URL and files in a client's properties to the JVM-wide allow lists. */
    public static void allow(Map<String, String> properties) {
        String url = properties.getOrDefault(SaslConfigs.SASL_OAUTHBEARER_TOKEN_ENDPOINT_URL, "");
        allow(BrokerSecurityConfigs.ALLOWED_SASL_OAUTHBEARER_URLS_CONFIG, url);
        for (String key : FILES) {
            String file = properties.getOrDefault(key, "");
            allow(
                    BrokerSecurityConfigs.ALLOWED_SASL_OAUTHBEARER_FILES_CONFIG,
                    file.isEmpty() ? "" : Path.of(file).toAbsolutePath().toString());
        }
    }

    private static void allow(String list, String one) {
        Set<String> allowed =
                new LinkedHashSet<>(List.of(System.getProperty(list, "").split(",", -1)));
        if (allowed.add(one)) {
            allowed.remove("");
            System.setProperty(list, String.join(",", allowed));
        }
    }
}
