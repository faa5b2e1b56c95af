package io.braid.cli.users;

import io.braid.cli.console.CliException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;

/** Generates the properties file of a Kafka client that authenticates with a password. */
final class ClientFile {
    private static final String DEFAULT_MECHANISM = "SCRAM-SHA-512";
    private static final String PLAIN = "PLAIN";

    private ClientFile() {}

    /**
     * Returns the properties with which another user connects to the same listener.
     *
     * @param own the properties of a client that already connects to it
     * @throws CliException if the listener does not use SASL
     */
    static String forUser(String user, String password, Map<String, String> own) {
        String protocol = own.getOrDefault(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG, "PLAINTEXT");
        if (!protocol.startsWith("SASL_")) {
            throw CliException.usage("--generate requires a SASL listener, but this command uses "
                    + CommonClientConfigs.SECURITY_PROTOCOL_CONFIG + "=" + protocol);
        }
        String mechanism = own.getOrDefault(SaslConfigs.SASL_MECHANISM, DEFAULT_MECHANISM);
        if (!mechanism.equals(PLAIN) && !mechanism.startsWith("SCRAM-")) {
            mechanism = DEFAULT_MECHANISM;
        }
        Map<String, String> lines = new LinkedHashMap<>();
        if (own.containsKey(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG)) {
            lines.put(
                    CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG,
                    own.get(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG));
        }
        lines.put(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG, protocol);
        lines.put(SaslConfigs.SASL_MECHANISM, mechanism);
        lines.put(
                SaslConfigs.SASL_JAAS_CONFIG,
                (mechanism.equals(PLAIN) ? PlainLoginModule.class : ScramLoginModule.class).getName()
                        + " required username=" + quoted(user) + " password=" + quoted(password) + ";");
        new TreeMap<>(own).forEach((key, value) -> {
            if (key.startsWith("ssl.") && !key.startsWith("ssl.key")) { // the private key belongs to the other client
                lines.put(key, key.equals(SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG) ? absolute(value) : value);
            }
        });
        return lines.entrySet().stream()
                .map(line -> line.getKey() + "=" + escaped(line.getValue()) + "\n")
                .collect(Collectors.joining());
    }

    private static String absolute(String file) {
        return Path.of(file).toAbsolutePath().toString();
    }

    private static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    /** Escapes a value so that every properties parser can read it, even one that supports only Latin-1. */
    private static String escaped(String value) {
        return value.chars()
                .mapToObj(c -> c == '\\'
                        ? "\\\\"
                        : c < ' ' || c > '~' ? String.format(Locale.ROOT, "\\u%04x", c) : String.valueOf((char) c))
                .collect(Collectors.joining());
    }
}
