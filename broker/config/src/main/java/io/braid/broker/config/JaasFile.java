package io.braid.broker.config;

import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.SaslKeys;
import io.braid.broker.config.key.ShellValues;
import io.braid.broker.config.value.ConfigException;
import io.braid.broker.config.value.ConfigProblem;
import io.braid.broker.config.value.Listener;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.security.URIParameter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;

/**
 * Converts the server sections of a JAAS file to {@code listener.name.NAME.MECHANISM.sasl.jaas.config} settings. The
 * precedence is Kafka's: that setting, then the section {@code NAME.KafkaServer}, then {@code KafkaServer}. Stateless.
 */
final class JaasFile {
    static final String PROPERTY = "java.security.auth.login.config";

    private static final String SECTION = "KafkaServer";

    /** The login module of each mechanism. */
    private static final Map<String, String> MODULES = Map.of(
            "PLAIN", "PlainLoginModule",
            "SCRAM-SHA-256", "ScramLoginModule",
            "SCRAM-SHA-512", "ScramLoginModule",
            "GSSAPI", "Krb5LoginModule",
            "OAUTHBEARER", "OAuthBearerLoginModule");

    private JaasFile() {}

    /**
     * Returns the settings that the file adds. Reads the file only if a listener has a mechanism that needs it.
     *
     * @param location the value of {@link #PROPERTY}: a path or a {@code file:} URL
     * @throws ConfigException if the file cannot be read or parsed
     */
    static Map<String, String> settings(String location, RawSettings node) throws ConfigException {
        Map<String, String> settings = new HashMap<>();
        Configuration file = null;
        for (Login login : logins(node)) {
            String key = keyOf(login.listener(), login.mechanism());
            if (node.hasSasl(login.listener())
                    && MODULES.containsKey(login.mechanism())
                    && !node.texts().containsKey(key)) {
                file = file == null ? read(location) : file;
                module(section(file, login.listener().toLowerCase(Locale.ROOT)), login.mechanism())
                        .ifPresent(text -> settings.put(key, text));
            }
        }
        return settings;
    }

    private record Login(String listener, String mechanism) {}

    /** Returns the logins that have JAAS options. SCRAM has them only between nodes: its users are in the metadata. */
    private static List<Login> logins(RawSettings node) {
        List<Login> logins = new ArrayList<>();
        for (Listener listener : node.get(NodeKeys.LISTENERS)) {
            String own = ListenerConfig.prefixFor(listener.name()) + SaslKeys.MECHANISMS.name();
            node.get(node.texts().containsKey(own) ? SaslKeys.MECHANISMS.named(own) : SaslKeys.MECHANISMS).stream()
                    .filter(mechanism -> !mechanism.startsWith("SCRAM"))
                    .forEach(mechanism -> logins.add(new Login(listener.name(), mechanism)));
        }
        node.controllerListenerName().ifPresent(controller -> {
            logins.add(new Login(controller, node.get(SaslKeys.CONTROLLER_MECHANISM)));
            logins.add(
                    new Login(PeerSecurity.interBrokerListenerName(node), node.get(SaslKeys.INTER_BROKER_MECHANISM)));
        });
        return logins;
    }

    /** Returns the key of the JAAS entry for one mechanism of a listener. */
    static String keyOf(String listener, String mechanism) {
        return ListenerConfig.prefixFor(listener) + mechanism.toLowerCase(Locale.ROOT) + "." + SaslKeys.JAAS.name();
    }

    /** Formats a JAAS entry with Kafka's login module for PLAIN or SCRAM. */
    static String entry(String mechanism, Map<String, ?> options) {
        return format(
                mechanism.equals("PLAIN") ? PlainLoginModule.class.getName() : ScramLoginModule.class.getName(),
                options);
    }

    /** Returns the options of a JAAS entry, or none if the entry is invalid. */
    static Map<String, ?> options(String entry) {
        try {
            return JaasContext.loadClientContext(Map.of(SaslKeys.JAAS.name(), new Password(entry)))
                    .configurationEntries()
                    .get(0)
                    .getOptions();
        } catch (IllegalArgumentException | KafkaException e) {
            return Map.of();
        }
    }

    private static Configuration read(String location) throws ConfigException {
        // The JDK allows a leading "=", which excludes the files of its own security configuration.
        String name = ShellValues.path(location.startsWith("=") ? location.substring(1) : location);
        try {
            Path path = name.startsWith("file:") ? Path.of(URI.create(name)) : Path.of(name);
            if (!Files.isReadable(path)) {
                throw problem(location, "the JAAS file does not exist or is not readable");
            }
            return Configuration.getInstance("JavaLoginConfig", new URIParameter(path.toUri()));
        } catch (NoSuchAlgorithmException | IllegalArgumentException | SecurityException e) {
            // The parser quotes the token that it found, which can be a password, so only the line is reported.
            String line = e.getCause() instanceof IOException syntax
                    ? String.valueOf(syntax.getMessage()).replaceFirst("(?s).*?Line (\\d+).*|.*", "$1")
                    : "";
            throw problem(location, "the JAAS file is invalid" + (line.isEmpty() ? "" : " in line " + line));
        }
    }

    private static ConfigException problem(String location, String reason) {
        return new ConfigException(List.of(new ConfigProblem(PROPERTY, location, reason)));
    }

    private static List<AppConfigurationEntry> section(Configuration file, String listener) {
        AppConfigurationEntry[] entries = file.getAppConfigurationEntry(listener + "." + SECTION);
        if (entries == null) {
            entries = file.getAppConfigurationEntry(SECTION);
        }
        return entries == null ? List.of() : List.of(entries);
    }

    /** Merges the entries of one module into a single entry. If several set an option, the first one wins. */
    private static Optional<String> module(List<AppConfigurationEntry> section, String mechanism) {
        List<AppConfigurationEntry> entries = section.stream()
                .filter(entry -> entry.getLoginModuleName().endsWith("." + MODULES.get(mechanism)))
                .toList();
        if (entries.isEmpty()) {
            return Optional.empty();
        }
        Map<String, Object> options = new TreeMap<>();
        entries.forEach(entry -> entry.getOptions().forEach(options::putIfAbsent));
        return Optional.of(format(entries.get(0).getLoginModuleName(), options));
    }

    private static String format(String module, Map<String, ?> options) {
        StringBuilder text = new StringBuilder(module).append(" required");
        options.forEach((name, value) ->
                text.append(' ').append(quoted(name)).append('=').append(quoted(value.toString())));
        return text.append(';').toString();
    }

    private static String quoted(String text) {
        return '"'
                + text.replace("\\", "\\\\")
                        .replace("\"", "\\\"")
                        .replace("\n", "\\n")
                        .replace("\r", "\\r")
                + '"';
    }
}
