package io.braid.cli.connection;

import io.braid.broker.config.value.HostPort;
import io.braid.broker.config.value.InvalidValueException;
import io.braid.cli.console.CliException;
import io.braid.client.network.Sockets;
import java.io.IOException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The two kinds of listeners that commands connect to, and how a command finds their addresses. The command line takes
 * precedence over the environment. The order is: the option, {@code --property}, the named profile or {@code --command-config}
 * file, the environment variable, the {@code BRAID_CLIENT_CONFIG} file, the current profile, and finally the local node.
 */
public enum Endpoint {
    BROKERS("--bootstrap", "bootstrap.servers", "BRAID_BOOTSTRAP", "127.0.0.1:9092"),
    CONTROLLERS("--controller", "bootstrap.controllers", "BRAID_CONTROLLER", "127.0.0.1:9093");

    /**
     * The properties of a client configuration file.
     *
     * @param explicit whether the file takes precedence over the environment variable
     */
    record ConfigFile(Map<String, String> properties, boolean explicit) {}

    private final String option;
    private final String key;
    private final String variable;
    private final String local;

    Endpoint(String option, String key, String variable, String local) {
        this.option = option;
        this.key = key;
        this.variable = variable;
        this.local = local;
    }

    /** Returns whether a client property holds addresses. */
    static boolean isKey(String property) {
        return property.equals(BROKERS.key) || property.equals(CONTROLLERS.key);
    }

    /**
     * Resolves the addresses of this kind of listener, and returns at least one.
     *
     * @param given the value of the option, or null
     * @throws CliException if an address is invalid, or if the configuration names only the other kind of listener;
     *     falling back to the local node could then reach a different cluster
     */
    public List<HostPort> resolve(
            String given, Map<String, String> properties, ConfigFile file, Map<String, String> environment) {
        return resolve(given, properties, file, environment, problem -> {
            throw CliException.usage(problem);
        });
    }

    /**
     * Resolves the addresses, and falls back to the local node even if the configuration names only the other kind of listener.
     *
     * @param onOtherKind receives the problem and its fix before that fallback
     */
    public List<HostPort> resolve(
            String given,
            Map<String, String> properties,
            ConfigFile file,
            Map<String, String> environment,
            Consumer<String> onOtherKind) {
        if (given != null) {
            return parse(option, given);
        }
        Optional<List<HostPort>> named = find(properties, file, environment);
        String other = (this == BROKERS ? CONTROLLERS : BROKERS).key;
        if (named.isEmpty() && (isSet(properties, other) || isSet(file.properties(), other))) {
            onOtherKind.accept("the client configuration has " + other + ", which this command cannot use: add " + key
                    + " or pass " + option);
        }
        return named.orElseGet(() -> parse(option, local));
    }

    Optional<List<HostPort>> find(Map<String, String> properties, ConfigFile file, Map<String, String> environment) {
        return find(properties, key)
                .or(() -> file.explicit() ? find(file.properties(), key) : Optional.empty())
                .or(() -> find(environment, variable))
                .or(() -> find(file.properties(), key));
    }

    /** Returns a warning if a file overrides the environment variable, and the two have no address in common. */
    Optional<String> conflict(String fileName, Map<String, String> file, Map<String, String> environment) {
        if (!isSet(file, key) || !isIn(environment) || overlap(file.get(key), environment.get(variable))) {
            return Optional.empty();
        }
        return Optional.of(key + "=" + file.get(key) + " in " + fileName + " overrides " + variable + "="
                + environment.get(variable) + "; pass " + option + " to choose the cluster");
    }

    private boolean overlap(String inFile, String inEnvironment) {
        List<HostPort> used = parse(key, inFile);
        try {
            return !Collections.disjoint(used, parse(variable, inEnvironment));
        } catch (CliException e) {
            return false; // an invalid variable does not fail a command that ignores it
        }
    }

    /** Returns whether the environment has addresses for this kind of listener. */
    boolean isIn(Map<String, String> environment) {
        return isSet(environment, variable);
    }

    /**
     * Checks the addresses in a client configuration, and returns whether it has any.
     *
     * @throws CliException if an address is invalid
     */
    public static boolean validate(Map<String, String> properties) {
        return !Arrays.stream(values())
                .flatMap(kind -> find(properties, kind.key).stream())
                .toList()
                .isEmpty();
    }

    private static boolean isSet(Map<String, String> values, String name) {
        return !values.getOrDefault(name, "").isBlank();
    }

    private static Optional<List<HostPort>> find(Map<String, String> values, String name) {
        return isSet(values, name) ? Optional.of(parse(name, values.get(name))) : Optional.empty();
    }

    /**
     * Parses comma-separated addresses.
     *
     * @param source the option or key, for the error message
     */
    public static List<HostPort> parse(String source, String list) {
        return Arrays.stream(list.split(",", -1))
                .map(one -> address(source, one.trim()))
                .toList();
    }

    private static HostPort address(String source, String text) {
        try {
            // Kafka's clients accept and ignore a listener name, as in SASL_SSL://host:9092.
            HostPort address = HostPort.parse(text.replaceFirst("^[\\w.-]+://", ""));
            if (!address.host().isEmpty() && address.port() > 0) {
                return address;
            }
        } catch (InvalidValueException e) {
            throw CliException.usage(source + "=" + text + ": " + e.getMessage());
        } catch (IllegalArgumentException e) {
            // The message below states the expected format.
        }
        throw CliException.usage(source + " must be HOST:PORT, not " + text);
    }

    /** Opens and closes a connection, and returns the reason if that fails. */
    public static Optional<String> probe(HostPort address, Duration timeout) {
        try {
            Sockets.connect(address.host(), address.port(), (int) timeout.toMillis())
                    .close();
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(e instanceof UnknownHostException ? "unknown host" : String.valueOf(e.getMessage()));
        }
    }
}
