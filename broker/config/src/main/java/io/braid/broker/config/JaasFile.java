package io.braid.broker.config;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.security.URIParameter;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;

/**
 * Converts the server sections of a JAAS file to {@code listener.name.NAME.MECHANISM.sasl.jaas.config} settings. The
 * precedence is Kafka's: that setting, then the section {@code NAME.KafkaServer}, then {@code KafkaServer}. Stateless.
 */
final class JaasFile {
    static final String PROPERTY = "java.security.auth.login.config";

    private static final String SECTION = "KafkaServer";

    /** The login module of each mechanism that has JAAS options. SCRAM has none: its users are in the metadata. */
    private static final Map<String, String> MODULES =
            Map.of("PLAIN", "PlainLoginModule", "GSSAPI", "Krb5LoginModule", "OAUTHBEARER", "OAuthBearerLoginModule");

    private JaasFile() {}

    /**
     * Returns the settings that the file adds. Reads the file only if a listener has a mechanism that needs it.
     *
     * @param location the value of {@link #PROPERTY}: a path or a {@code file:} URL
     * @throws ConfigException if the file cannot be read or parsed
     */
    static Map<String, String> settings(String location, NodeConfig config) throws ConfigException {
        Map<String, String> settings = new HashMap<>();
        Configuration file = null;
        for (Listener listener : config.listeners().clients()) {
            ListenerConfig sasl = ListenerConfig.of(config.values(), listener);
            String name = listener.name().toLowerCase(Locale.ROOT);
            for (String mechanism : sasl.hasSasl() ? sasl.get(SaslKeys.MECHANISMS) : List.<String>of()) {
                String key = ListenerConfig.PREFIX + name + "." + mechanism.toLowerCase(Locale.ROOT) + "."
                        + SaslKeys.JAAS.name();
                if (MODULES.containsKey(mechanism) && !config.values().isSet(key)) {
                    file = file == null ? read(location) : file;
                    module(section(file, name), MODULES.get(mechanism)).ifPresent(text -> settings.put(key, text));
                }
            }
        }
        return settings;
    }

    private static Configuration read(String location) throws ConfigException {
        // The JDK allows a leading "=", which excludes the files of its own security configuration.
        String name = location.startsWith("=") ? location.substring(1) : location;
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
    private static Optional<String> module(List<AppConfigurationEntry> section, String simpleName) {
        List<AppConfigurationEntry> entries = section.stream()
                .filter(entry -> entry.getLoginModuleName().endsWith("." + simpleName))
                .toList();
        if (entries.isEmpty()) {
            return Optional.empty();
        }
        Map<String, Object> options = new TreeMap<>();
        entries.forEach(entry -> entry.getOptions().forEach(options::putIfAbsent));
        StringBuilder text = new StringBuilder(entries.get(0).getLoginModuleName()).append(" required");
        options.forEach((name, value) ->
                text.append(' ').append(quoted(name)).append('=').append(quoted(value.toString())));
        return Optional.of(text.append(';').toString());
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
