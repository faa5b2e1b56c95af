package io.braid.broker.config;

import io.braid.broker.config.key.AccessKeys;
import io.braid.broker.config.key.KafkaKeys;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.QuorumKeys;
import io.braid.broker.config.key.ShellValues;
import io.braid.broker.config.key.SslKeys;
import io.braid.broker.config.key.TlsKeys;
import io.braid.broker.config.value.ConfigException;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigProblem;
import io.braid.broker.config.value.TextFile;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Combines the sources of a node's configuration. From lowest to highest precedence: the {@link Fallbacks} of a container
 * image, the properties file, {@link KafkaVariables}, {@code BRAID_*} variables, and the command line. Call the methods in
 * that order. Confined to one thread.
 *
 * <p>{@code BRAID_LOG_DIRS} sets {@code log.dirs}. A {@code BRAID_*} variable that names no key is an error, as in a file,
 * unless {@code bin/braid} or one of its commands reads it.
 */
public final class NodeConfigSources {

    private static final String ENVIRONMENT_PREFIX = "BRAID_";

    /** Variables that {@code bin/braid} and the client commands read, and that are not configuration keys. */
    static final Set<String> NON_KEY_VARIABLES = Set.of(
            "BRAID_JAVA",
            "BRAID_HEAP",
            "BRAID_JVM_OPTS",
            "BRAID_CDS",
            "BRAID_CDS_DIR",
            "BRAID_PLUGINS",
            "BRAID_BUILD",
            "BRAID_BOOTSTRAP",
            "BRAID_CONTROLLER",
            "BRAID_CLIENT_CONFIG",
            "BRAID_PROFILE",
            "BRAID_TABLES",
            "BRAID_IMAGE");

    private final Map<String, String> texts = new TreeMap<>();
    /** The variable that supplied the current value of each key. */
    private final Map<String, String> variables = new HashMap<>();

    private final Map<String, String> fallbacks = new HashMap<>();
    private final Set<String> fileKeys = new TreeSet<>();
    private final Set<String> unusedVariables = new TreeSet<>();
    private final Set<String> overriddenFileKeys = new TreeSet<>();
    private final List<ConfigProblem> problems = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private Optional<String> jaasFile = Optional.empty();

    /**
     * Adds the keys of a properties file.
     *
     * @throws IOException with a one-line message if the file cannot be read
     */
    public NodeConfigSources file(Path file) throws IOException {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(TextFile.read(file)));
        } catch (IllegalArgumentException e) {
            throw new IOException("cannot read " + file + ": " + e.getMessage(), e);
        }
        Map<String, String> given = new HashMap<>();
        // Properties keeps trailing spaces, which are invisible and never intended.
        properties
                .stringPropertyNames()
                .forEach(key -> given.put(key, properties.getProperty(key).strip()));
        settings(given);
        fileKeys.addAll(given.keySet());
        return this;
    }

    /** Adds the variables that start with {@code KAFKA_} or {@code BRAID_}. */
    public NodeConfigSources environment(Map<String, String> environment) {
        Map<String, String> given = new HashMap<>();
        Map<String, String> from = new HashMap<>();
        new TreeMap<>(environment).forEach((name, value) -> {
            if (name.startsWith(Fallbacks.PREFIX)) {
                fallbacks.put(keyOf(name, Fallbacks.PREFIX), value);
            } else if (name.startsWith(ENVIRONMENT_PREFIX) && !NON_KEY_VARIABLES.contains(name)) {
                given.put(keyOf(name, ENVIRONMENT_PREFIX), value);
                from.put(keyOf(name, ENVIRONMENT_PREFIX), name);
            }
        });
        KafkaVariables kafka = new KafkaVariables(environment, texts);
        unusedVariables.addAll(kafka.unused());
        problems.addAll(kafka.problems());
        List<ConfigKey<?>> ofFile = restrictions();
        add(kafka.settings(), kafka.variables());
        List<ConfigKey<?>> withKafka = restrictions();
        add(given, from);
        List<ConfigKey<?>> remaining = restrictions();
        // KAFKA_* variables may be meant for another program, so a conflict with them must never disable security.
        for (ConfigKey<?> key : List.of(NodeKeys.LISTENERS, AccessKeys.AUTHORIZER, SslKeys.CLIENT_AUTH)) {
            boolean changedByKafka = ofFile.contains(key) != withKafka.contains(key);
            boolean repeatedByKafka =
                    withKafka.contains(key) && kafka.settings().containsKey(key.name());
            if ((changedByKafka || repeatedByKafka) && !remaining.contains(key)) {
                String secured = ofFile.contains(key) ? "the configuration file" : "the KAFKA_* variables";
                problems.add(new ConfigProblem(
                        key.name(),
                        texts.getOrDefault(key.name(), key.defaultText()),
                        "would disable the security that is configured in " + secured
                                + ": remove one of the two settings"));
            }
        }
        rejectAbandonedData();
        if (kafka.namesZooKeeper()
                && !texts.containsKey(QuorumKeys.VOTERS.name())
                && !texts.containsKey(QuorumKeys.BOOTSTRAP_SERVERS.name())) {
            warnings.add("event=zookeeper_unused reason=\"this node forms its own cluster; for several brokers, set"
                    + " controller.quorum.voters\"");
        }
        return this;
    }

    private List<ConfigKey<?>> restrictions() {
        return new RawSettings(texts).restrictions();
    }

    private void rejectAbandonedData() {
        for (String key : NodeKeys.TABLE.names(NodeKeys.LOG_DIRS.name())) {
            if (texts.containsKey(key) && !variables.getOrDefault(key, "").startsWith(ENVIRONMENT_PREFIX)) {
                Fallbacks.directoriesWithData(fallbacks, texts.get(key))
                        .ifPresent(directories -> problems.add(new ConfigProblem(
                                key,
                                texts.get(key),
                                "has no data, but " + directories
                                        + " does; set log.dirs to that directory, or move the data")));
            }
        }
    }

    /** Adds keys given on the command line. */
    public NodeConfigSources settings(Map<String, String> settings) {
        add(settings, Map.of());
        return this;
    }

    private void add(Map<String, String> written, Map<String, String> from) {
        Map<String, String> settings = new HashMap<>(written);
        settings.replaceAll(ShellValues::of);
        written.forEach((key, value) -> ShellValues.literalDirectory(key, value)
                .ifPresent(directory -> problems.add(new ConfigProblem(
                        key,
                        value,
                        "means " + settings.get(key) + ", but the directory " + directory
                                + " exists as written; move its data there, and delete it"))));
        settings.forEach((key, value) -> {
            // An earlier value of the same key is replaced, even if it was given under an alias.
            for (String name : NodeKeys.TABLE.names(key)) {
                String replaced = texts.remove(name);
                String variable = variables.remove(name);
                boolean inFile = fileKeys.remove(name);
                if (replaced == null || replaced.equals(value)) {
                    continue;
                }
                if (variable != null
                        && variable.startsWith(KafkaVariables.PREFIX)
                        && !variables.containsValue(variable)) {
                    unusedVariables.add(variable);
                } else if (inFile && from.containsKey(key)) {
                    overriddenFileKeys.add(name);
                }
            }
        });
        texts.putAll(settings);
        variables.putAll(from);
    }

    /** Adds the JAAS file that the system property {@code java.security.auth.login.config} names, if it is set. */
    public NodeConfigSources systemProperties(Properties properties) {
        jaasFile =
                Optional.ofNullable(properties.getProperty(JaasFile.PROPERTY)).filter(name -> !name.isEmpty());
        return this;
    }

    /**
     * Returns the configuration.
     *
     * @throws ConfigException with every problem; a value from a variable is shown under the variable's name
     */
    public NodeConfig parse() throws ConfigException {
        List<ConfigProblem> found = new ArrayList<>(problems);
        try {
            Map<String, String> given = withJaasFile(ConfigProviders.resolve(texts));
            found.addAll(EarlyData.problems(given, fallbacks));
            NodeConfig config = NodeConfig.parse(given, fallbacks);
            for (String key : config.values().withoutEffect()) {
                // Kafka ignores unknown keys, but a BRAID_* variable was not written for Kafka.
                if (variables.getOrDefault(key, "").startsWith(ENVIRONMENT_PREFIX)) {
                    NodeKeys.TABLE.check(key, texts.get(key)).ifPresent(found::add);
                }
            }
            RawSettings node = new RawSettings(config.values().given());
            // Outside the image, an address that is derived from Kafka's settings must not open without their security.
            boolean derived = node.get(TlsKeys.FROM_LISTENERS) && fallbacks.isEmpty();
            for (ConfigProblem unmet : PeerSecurity.unmet(node)) {
                boolean neverAccepted = (derived && !unmet.key().equals(KafkaKeys.CONTROLLER_LISTENER_NAMES.name()))
                        || variables.getOrDefault(unmet.key(), "").startsWith(KafkaVariables.PREFIX);
                if (neverAccepted) {
                    found.add(unmet);
                } else if (!node.get(TlsKeys.ALLOW_PLAINTEXT)) {
                    found.add(new ConfigProblem(
                            unmet.key(),
                            unmet.value(),
                            unmet.reason()
                                    + "; if the cluster uses plaintext and no client can reach its peer ports, set "
                                    + TlsKeys.ALLOW_PLAINTEXT + "=true"));
                } else {
                    warnings.add("event=peer_listener_open reason=\"" + unmet.message() + "\"");
                }
            }
            if (PeerSecurity.unmet(node).isEmpty()) {
                PeerSecurity.gap(node).ifPresent(found::add);
            }
            if (found.isEmpty()) {
                return config;
            }
        } catch (ConfigException e) {
            found.addAll(e.problems());
        }
        throw new ConfigException(found.stream()
                .map(p -> new ConfigProblem(variables.getOrDefault(p.key(), p.key()), p.value(), p.reason()))
                .toList());
    }

    private Map<String, String> withJaasFile(Map<String, String> given) throws ConfigException {
        if (jaasFile.isEmpty()) {
            return given;
        }
        Map<String, String> all = new HashMap<>(fallbacks);
        all.putAll(given);
        Map<String, String> settings = JaasFile.settings(jaasFile.get(), new RawSettings(all));
        if (settings.isEmpty()) {
            warnings.add("event=jaas_file_unused file=" + jaasFile.get()
                    + " reason=\"no SASL listener uses a login module from a KafkaServer section\"");
        }
        given.putAll(settings);
        return given;
    }

    /** Returns log messages about settings that have no effect, after {@link #parse}. They contain no secrets. */
    public List<String> warnings() {
        List<String> all = new ArrayList<>(warnings);
        if (!unusedVariables.isEmpty()) {
            all.add("event=variables_unused variables=\"" + String.join(" ", unusedVariables)
                    + "\" see=docs/reference/configuration.md");
        }
        if (!overriddenFileKeys.isEmpty()) {
            all.add("event=file_overridden_by_variables keys=\"" + String.join(" ", overriddenFileKeys) + "\"");
        }
        return all;
    }

    /** Returns the values by key, excluding those from the fallbacks and the JAAS file. */
    public Map<String, String> texts() {
        return Map.copyOf(texts);
    }

    /** Returns the key of a variable: one underscore is a dot, two are an underscore, and three are a hyphen. */
    static String keyOf(String variable, String prefix) {
        return variable.substring(prefix.length())
                .toLowerCase(Locale.ROOT)
                .replace('_', '.')
                .replace("...", "-")
                .replace("..", "_");
    }
}
