package io.braid.broker.config;

import io.braid.broker.config.key.ListenerKeys;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.SslKeys;
import io.braid.broker.config.value.ConfigProblem;
import io.braid.broker.config.value.Listener;
import io.braid.broker.config.value.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The broker settings among the {@code KAFKA_*} variables, read as the container images of Apache Kafka, Confluent and
 * Bitnami read them. Kubernetes, Kafka's scripts and client applications use the same prefix, so a variable that names no
 * key is only reported, unless ignoring it would weaken the node's security. Confined to one thread.
 */
final class KafkaVariables {
    static final String PREFIX = "KAFKA_";

    private static final String BITNAMI_PREFIX = "KAFKA_CFG_";
    private static final String CLUSTER_ID = "CLUSTER_ID";
    private static final Path SECRETS = Path.of("/etc/kafka/secrets");

    /** Variables that name a key store in {@link #SECRETS}, and the keys that receive its path. */
    private static final Map<String, String> STORE_FILES = Map.of(
            "KAFKA_SSL_KEYSTORE_FILENAME", "ssl.keystore.location",
            "KAFKA_SSL_TRUSTSTORE_FILENAME", "ssl.truststore.location");

    /** Variables that name a password file in {@link #SECRETS}, and the keys that receive its content. */
    private static final Map<String, String> PASSWORD_FILES = Map.of(
            "KAFKA_SSL_KEYSTORE_CREDENTIALS", "ssl.keystore.password",
            "KAFKA_SSL_KEY_CREDENTIALS", "ssl.key.password",
            "KAFKA_SSL_TRUSTSTORE_CREDENTIALS", "ssl.truststore.password");

    private static final Pattern MECHANISM = Pattern.compile("^(plain|gssapi|oauthbearer|scram.sha.\\d+)\\.");

    /** The settings whose values are PEM text. */
    private static final Pattern PEM_KEY =
            Pattern.compile(".*ssl\\.(keystore\\.(key|certificate\\.chain)|truststore\\.certificates)");

    /** The options of KAFKA_OPTS that {@code bin/braid} passes to the JVM. */
    private static final Pattern PASSED_OPTION =
            Pattern.compile("-D(java\\.security\\.(auth\\.login\\.config|krb5\\.conf)=|org\\.apache\\.kafka\\.).*");

    private final Map<String, String> settings = new HashMap<>();
    private final Map<String, String> variables = new HashMap<>();
    private final List<String> unused = new ArrayList<>();
    private final List<ConfigProblem> problems = new ArrayList<>();

    /** Reads the variables, and the password files that they name. {@code file} holds the settings of the node's file. */
    KafkaVariables(Map<String, String> environment, Map<String, String> file) {
        new TreeMap<>(environment).forEach((name, value) -> {
            if (name.startsWith(PREFIX)) {
                read(name, value.strip());
            }
        });
        if (environment.containsKey(CLUSTER_ID) && !settings.isEmpty()) {
            unused.add(CLUSTER_ID);
        }
        // Kafka prefers log.dirs wherever it is set, and many scripts use KAFKA_LOG_DIR for application logs.
        String logDirs = NodeKeys.LOG_DIRS.name();
        if ((file.containsKey(logDirs) || settings.containsKey(logDirs)) && settings.remove("log.dir") != null) {
            unused.add(variables.remove("log.dir"));
        }
        String advertised = NodeKeys.ADVERTISED_LISTENERS.name();
        String listeners = NodeKeys.LISTENERS.name();
        if (settings.containsKey(advertised) && !settings.containsKey(listeners) && !file.containsKey(listeners)) {
            set(listeners, settings.get(advertised).replaceAll("://[^,]*:", "://0.0.0.0:"), variables.get(advertised));
        }
        RawSettings node = new RawSettings(new HashMap<>(file));
        node.texts().putAll(settings);
        restoreNames(node);
        if (environment.keySet().stream().anyMatch(name -> name.startsWith(BITNAMI_PREFIX))) {
            BitnamiVariables bitnami = new BitnamiVariables(environment, node, (key, value, variable) -> {
                if (!settings.containsKey(key) && !file.containsKey(key)) {
                    set(key, value, variable);
                }
            });
            unused.removeAll(bitnami.used());
            problems.addAll(bitnami.problems());
        }
    }

    /**
     * Restores the underscores and hyphens in the names of listeners and mechanisms. Users often write them as single
     * underscores, which stand for dots, and Bitnami's image has no escapes.
     */
    private void restoreNames(RawSettings node) {
        List<String> prefixes = Stream.concat(
                        node.get(NodeKeys.LISTENERS).stream().map(Listener::name),
                        node.get(ListenerKeys.PROTOCOLS).keySet().stream())
                .map(ListenerConfig::prefixFor)
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
        for (String key : List.copyOf(settings.keySet())) {
            // The longest name wins, but SASL_SSL must not take the ssl.* keys of a listener named SASL.
            String restored = prefixes.stream()
                    .filter(prefix -> dotted(key).startsWith(dotted(prefix)))
                    .filter(prefix -> NodeKeys.TABLE.isKey(
                            MECHANISM.matcher(key.substring(prefix.length())).replaceFirst("")))
                    .map(prefix -> prefix + key.substring(prefix.length()).replaceFirst("^scram.sha.", "scram-sha-"))
                    .findFirst()
                    .orElse(key);
            if (!restored.equals(key)) {
                set(restored, settings.remove(key), variables.remove(key));
            }
        }
    }

    private static String dotted(String key) {
        return key.replace('_', '.').replace('-', '.');
    }

    /** Kafka's images write each value to a properties file, which joins continued lines and turns \n into a newline. */
    private static String unescape(String key, String value) {
        if (PEM_KEY.matcher(key).matches()) {
            return value.replaceAll("\\\\[nr]?", "\n");
        }
        return value.replaceAll("\\\\\\r?\\n\\s*", "");
    }

    private void read(String name, String value) {
        String key = NodeConfigSources.keyOf(name, name.startsWith(BITNAMI_PREFIX) ? BITNAMI_PREFIX : PREFIX);
        if (value.isEmpty() && key.endsWith(SslKeys.ENDPOINT_IDENTIFICATION.name()) && isKey(key)) {
            set(key, value, name); // The empty value is how users disable the verification.
        } else if (value.isEmpty() || KafkaSettings.isDefault(key, value)) {
            unused.add(name);
        } else if (STORE_FILES.containsKey(name)) {
            set(STORE_FILES.get(name), SECRETS.resolve(value).toString(), name);
        } else if (PASSWORD_FILES.containsKey(name)) {
            readPassword(name, SECRETS.resolve(value));
        } else if (isKey(key)) {
            set(key, unescape(key, value), name);
        } else if (KafkaSettings.isNeverIgnored(key) && !isServiceLink(name)) {
            Optional<String> reason = NodeKeys.TABLE.checkUnsupported(key, "").map(ConfigProblem::reason);
            problems.add(new ConfigProblem(name, "(hidden)", reason.orElse("is not supported")));
        } else if (!name.equals("KAFKA_OPTS")
                || !Stream.of(value.split("\\s+")).allMatch(PASSED_OPTION.asMatchPredicate())) {
            unused.add(name);
        }
    }

    private static boolean isKey(String key) {
        return NodeKeys.TABLE.isKey(key) || key.startsWith(ConfigProviders.PREFIX);
    }

    private static boolean isServiceLink(String name) {
        return name.endsWith("_SERVICE_HOST") || name.endsWith("_PORT") || name.contains("_PORT_");
    }

    private void readPassword(String name, Path file) {
        try {
            set(PASSWORD_FILES.get(name), TextFile.read(file).stripTrailing(), name);
        } catch (IOException e) {
            // The message would repeat the value, which is the password itself if the variable was misunderstood.
            problems.add(new ConfigProblem(name, "(hidden)", "must name a readable file in " + SECRETS));
        }
    }

    private void set(String key, String value, String variable) {
        settings.put(key, value);
        variables.put(key, variable);
    }

    Map<String, String> settings() {
        return settings;
    }

    boolean namesZooKeeper() {
        return unused.stream().anyMatch(name -> name.endsWith("_ZOOKEEPER_CONNECT"));
    }

    /** Returns the variable that set each key. */
    Map<String, String> variables() {
        return variables;
    }

    /** Returns the names of the variables that have no effect. */
    List<String> unused() {
        return unused;
    }

    /** Returns the problems that must prevent the node from starting. */
    List<ConfigProblem> problems() {
        return problems;
    }
}
