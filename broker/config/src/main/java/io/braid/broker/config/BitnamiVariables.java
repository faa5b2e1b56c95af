package io.braid.broker.config;

import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.SaslKeys;
import io.braid.broker.config.key.SslKeys;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigProblem;
import io.braid.broker.config.value.ConfigType;
import io.braid.broker.config.value.Listener;
import io.braid.broker.config.value.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The TLS and SASL settings that Bitnami's image generates from its own variables and from mounted certificates. The
 * image's default passwords are not used. Confined to one thread.
 */
final class BitnamiVariables {
    /** Receives a generated setting. */
    interface Settings {
        /** Sets the key, unless the user has set it. {@code variable} is the name to show in an error. */
        void add(String key, String value, String variable);
    }

    private static final String USERS = "KAFKA_CLIENT_USERS";
    private static final String PASSWORDS = "KAFKA_CLIENT_PASSWORDS";
    private static final String STORE_TYPE = "KAFKA_TLS_TYPE";
    private static final String STORE_PASSWORD = "KAFKA_CERTIFICATE_PASSWORD";
    private static final String TRUST_STORE = "KAFKA_TLS_TRUSTSTORE_FILE";
    private static final String CLIENT_AUTH = "KAFKA_TLS_CLIENT_AUTH";

    private final Map<String, String> environment;
    private final RawSettings node;
    private final Settings settings;
    private final Set<String> used = new HashSet<>();
    private final List<ConfigProblem> problems = new ArrayList<>();

    /** Generates the settings. {@code node} has the settings that the user gave. */
    BitnamiVariables(Map<String, String> environment, RawSettings node, Settings settings) {
        this.environment = environment;
        this.node = node;
        this.settings = settings;
        List<String> listeners = Stream.concat(
                        node.get(NodeKeys.LISTENERS).stream().map(Listener::name),
                        node.controllerListenerName().stream())
                .distinct()
                .toList();
        tls(listeners.stream()
                .filter(name -> node.protocol(name).name().endsWith("SSL"))
                .toList());
        sasl(listeners.stream().filter(node::hasSasl).toList());
    }

    /** Returns the names of the variables that were read. */
    Set<String> used() {
        return used;
    }

    List<ConfigProblem> problems() {
        return problems;
    }

    private void tls(List<String> listeners) {
        for (String listener : listeners) {
            String variable = "KAFKA_TLS_" + listener + "_CLIENT_AUTH";
            get(variable).ifPresent(value -> settings.add(clientAuthOf(listener), value, variable));
        }
        if (listeners.isEmpty()) {
            return;
        }
        boolean mounted = node.texts().keySet().stream()
                        .noneMatch(key -> key.endsWith(SslKeys.KEYSTORE_LOCATION.name())
                                || key.endsWith(SslKeys.KEYSTORE_KEY.name()))
                && stores();
        Optional<String> clientAuth =
                get(CLIENT_AUTH).or(() -> Optional.of("required").filter(any -> mounted));
        for (String listener : listeners) {
            // Kafka does not apply the general setting to SASL listeners.
            if (clientAuth.isPresent() && !node.hasSasl(listener) && !node.has(SslKeys.CLIENT_AUTH)) {
                settings.add(clientAuthOf(listener), clientAuth.get(), CLIENT_AUTH);
            }
        }
    }

    private static String clientAuthOf(String listener) {
        return ListenerConfig.prefixFor(listener) + SslKeys.CLIENT_AUTH.name();
    }

    /** Configures the mounted stores, and returns whether there are any. */
    private boolean stores() {
        boolean pem = get(STORE_TYPE).orElse("JKS").equalsIgnoreCase("PEM");
        String suffix = pem ? "pem" : "jks";
        Optional<Path> keys = certificate("kafka.keystore." + suffix);
        if (keys.isEmpty()) {
            return false;
        }
        if (pem) {
            settings.add(SslKeys.KEYSTORE_TYPE.name(), "PEM", STORE_TYPE);
            settings.add(SslKeys.TRUSTSTORE_TYPE.name(), "PEM", STORE_TYPE);
            inline(SslKeys.KEYSTORE_CHAIN, keys.get());
            inline(SslKeys.KEYSTORE_KEY, keys.get().resolveSibling("kafka.keystore.key"));
        } else {
            settings.add(SslKeys.KEYSTORE_LOCATION.name(), keys.get().toString(), STORE_TYPE);
        }
        // A missing trust store is an error: the JVM's would accept any publicly issued client certificate.
        String trust = "kafka.truststore." + suffix;
        settings.add(
                SslKeys.TRUSTSTORE_LOCATION.name(),
                get(TRUST_STORE)
                        .orElse(certificate(trust)
                                .orElse(keys.get().resolveSibling(trust))
                                .toString()),
                TRUST_STORE);
        get(STORE_PASSWORD)
                .ifPresent(password -> (pem
                                ? List.of(SslKeys.KEY_PASSWORD)
                                : List.of(SslKeys.KEYSTORE_PASSWORD, SslKeys.TRUSTSTORE_PASSWORD))
                        .forEach(key -> settings.add(key.name(), password, STORE_PASSWORD)));
        return true;
    }

    private Optional<Path> certificate(String name) {
        return Stream.of(get("KAFKA_MOUNTED_CONF_DIR").orElse("/bitnami/kafka/config"), "/opt/bitnami/kafka/config")
                .map(directory -> Path.of(directory, "certs", name))
                .filter(Files::exists)
                .findFirst();
    }

    private void inline(ConfigKey<String> key, Path file) {
        try {
            settings.add(key.name(), TextFile.read(file), STORE_TYPE);
        } catch (IOException e) {
            problems.add(new ConfigProblem(STORE_TYPE, "PEM", e.getMessage()));
        }
    }

    private void sasl(List<String> listeners) {
        if (listeners.isEmpty()) {
            return;
        }
        Map<String, String> users = users();
        if (!users.isEmpty()) {
            settings.add(SaslKeys.MECHANISMS.name(), "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512", USERS);
        }
        for (String listener : listeners) {
            Map<String, String> options = new TreeMap<>();
            users.forEach((user, password) -> options.put("user_" + user, password));
            if (node.controllerListenerName().equals(Optional.of(listener))) {
                peerUser(listener, "KAFKA_CONTROLLER_", SaslKeys.CONTROLLER_MECHANISM, options);
            } else if (listener.equals(PeerSecurity.interBrokerListenerName(node))) {
                peerUser(listener, "KAFKA_INTER_BROKER_", SaslKeys.INTER_BROKER_MECHANISM, options);
            }
            if (!options.isEmpty()) {
                settings.add(JaasFile.keyOf(listener, "PLAIN"), JaasFile.entry("PLAIN", options), USERS);
            }
        }
        if (!users.isEmpty()
                && (!node.has(SaslKeys.MECHANISMS)
                        || node.text(SaslKeys.MECHANISMS.name()).contains("SCRAM"))) {
            settings.add(SaslKeys.INITIAL_USERS_INLINE.name(), scramUsers(users), PASSWORDS);
        }
    }

    private void peerUser(String listener, String prefix, ConfigKey<String> mechanism, Map<String, String> plain) {
        Optional<String> user = get(prefix + "USER");
        Optional<String> password = get(prefix + "PASSWORD");
        if (user.isEmpty() || password.isEmpty()) {
            return;
        }
        Map<String, String> own = Map.of("username", user.get(), "password", password.get());
        plain.putAll(own);
        plain.put("user_" + user.get(), password.get());
        String name = node.get(mechanism);
        if (name.startsWith("SCRAM")) {
            settings.add(JaasFile.keyOf(listener, name), JaasFile.entry(name, own), prefix + "PASSWORD");
        }
    }

    private Map<String, String> users() {
        List<String> names = words(USERS);
        List<String> passwords = words(PASSWORDS);
        Map<String, String> users = new TreeMap<>();
        if (names.size() != passwords.size()) {
            problems.add(new ConfigProblem(PASSWORDS, "(hidden)", "must have one password for each user in " + USERS));
            return users;
        }
        for (int i = 0; i < names.size(); i++) {
            users.put(names.get(i), passwords.get(i));
        }
        return users;
    }

    private static String scramUsers(Map<String, String> users) {
        StringBuilder lines = new StringBuilder();
        users.forEach((user, password) -> lines.append(
                        "%1$s=SCRAM-SHA-256=[password=\"%2$s\"],SCRAM-SHA-512=[password=\"%2$s\"]"
                                .formatted(user.replaceAll("[\\\\:=#!]", "\\\\$0"), password.replace("\\", "\\\\")))
                .append('\n'));
        return lines.toString();
    }

    private List<String> words(String variable) {
        return ConfigType.split(get(variable).orElse("").replaceAll("[;\\s]", ","))
                .toList();
    }

    /** Returns the value of a variable, or the content of the file that the variable with the suffix _FILE names. */
    private Optional<String> get(String variable) {
        String file = environment.getOrDefault(variable + "_FILE", "");
        used.addAll(List.of(variable, variable + "_FILE"));
        try {
            String value = file.isEmpty() ? environment.getOrDefault(variable, "") : TextFile.read(Path.of(file));
            return Optional.of(value.strip()).filter(text -> !text.isEmpty());
        } catch (IOException e) {
            problems.add(new ConfigProblem(variable + "_FILE", "(hidden)", "must name a readable file"));
            return Optional.empty();
        }
    }
}
