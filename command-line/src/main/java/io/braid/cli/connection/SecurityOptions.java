package io.braid.cli.connection;

import io.braid.broker.config.value.HostPort;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Console;
import io.braid.client.network.ClientSecurity;
import io.braid.client.network.TokenSources;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import picocli.CommandLine.Option;

/** The client configuration file or profile, which holds the TLS and SASL settings; a picocli mixin. */
public final class SecurityOptions {
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(2);

    @Option(
            names = "--command-config",
            paramLabel = "FILE",
            description = "A file of Kafka client properties, such as bootstrap.servers, security.protocol, ssl.* and"
                    + " sasl.*. 'braid secure' generates one. Default: $BRAID_CLIENT_CONFIG.")
    private Path file;

    @Option(
            names = "--profile",
            paramLabel = "NAME",
            description = "A profile from 'braid profiles', instead of --command-config. Default: $BRAID_PROFILE.")
    private String profile;

    private String fileOption = "--command-config";
    private final Endpoint endpoint;
    private final BooleanSupplier hasAddress;
    private String fileName = "";
    private Endpoint.ConfigFile source;
    private ClientSecurity security;
    private boolean conflictChecked;

    /** @param hasAddress reports, after parsing, whether the command line has an address for the endpoint */
    public SecurityOptions(Endpoint endpoint, BooleanSupplier hasAddress) {
        this.endpoint = endpoint;
        this.hasAddress = hasAddress;
    }

    /**
     * Creates options for a command that declares the file and the profile under its own names.
     *
     * @param file the value of {@code fileOption}, or null
     * @param profile the value of {@code --profile}, or null
     */
    public static SecurityOptions of(BootstrapOption bootstrap, String fileOption, Path file, String profile) {
        SecurityOptions options = new SecurityOptions(Endpoint.BROKERS, bootstrap::isGiven);
        options.fileOption = fileOption;
        options.file = file;
        options.profile = profile;
        return options;
    }

    /**
     * Creates options for another cluster than the command's own. They never use a profile or the environment, whose
     * credentials belong to the command's own cluster.
     *
     * @param file the value of {@code --command-config}, or null
     */
    static SecurityOptions ofOtherCluster(Path file) {
        SecurityOptions options = new SecurityOptions(Endpoint.BROKERS, () -> true);
        options.file = file;
        options.source = options.read(file == null ? "" : file.toString(), true);
        return options;
    }

    /**
     * Returns the properties of the file, except its addresses; empty without a file.
     *
     * @throws CliException if the file cannot be read
     */
    Map<String, String> properties() {
        Map<String, String> others = new HashMap<>(source().properties());
        others.keySet().removeIf(Endpoint::isKey);
        return others;
    }

    /** Returns all properties of the file, including its addresses. */
    public Endpoint.ConfigFile source() {
        if (source == null) {
            source = select();
        }
        return source;
    }

    /**
     * Selects the file. The current profile is the last resort, so that its credentials never go to a cluster that the
     * command line or the environment names.
     */
    private Endpoint.ConfigFile select() {
        if (file != null && profile != null) {
            throw CliException.usage("specify --profile or " + fileOption + ", not both");
        }
        if (file != null) {
            return read(file.toString(), true);
        }
        Optional<String> named = Optional.ofNullable(profile).or(() -> Profiles.variable("BRAID_PROFILE"));
        Optional<String> fromEnvironment = Profiles.variable("BRAID_CLIENT_CONFIG");
        if (named.isEmpty()
                && (fromEnvironment.isPresent() || hasAddress.getAsBoolean() || endpoint.isIn(System.getenv()))) {
            return read(fromEnvironment.orElse(""), false);
        }
        Profiles profiles = Profiles.ofUser();
        return read(
                named.or(profiles::current)
                        .map(name -> profiles.existing(name).toString())
                        .orElse(""),
                true);
    }

    private Endpoint.ConfigFile read(String name, boolean explicit) {
        fileName = name;
        return new Endpoint.ConfigFile(name.isEmpty() ? Map.of() : Profiles.read(Path.of(name)), explicit);
    }

    /** Warns once if the file selects another cluster than the environment, which took precedence in release 0.2.0. */
    public void warnOfConflict(Console console) {
        if (file != null && !conflictChecked && !hasAddress.getAsBoolean() && endpoint.isIn(System.getenv())) {
            conflictChecked = true;
            endpoint.conflict(file.toString(), source().properties(), System.getenv())
                    .ifPresent(console::error);
        }
    }

    /** Warns of the file's other properties, for commands that use only its addresses and security settings. */
    public void warnOfUnused(Console console) {
        properties().keySet().stream()
                .filter(key -> !ClientSecurity.isOne(key))
                .sorted()
                .forEach(key -> console.error(key + " in " + origin() + " has no effect on this command"));
    }

    /** Names the source of the properties in messages. */
    String origin() {
        return file != null || !source().explicit() ? fileOption : fileName;
    }

    /** Returns whether the file has properties that only the Kafka client library supports. */
    boolean needsKafkaClient() {
        return !properties().keySet().stream().allMatch(ClientSecurity::isOne);
    }

    /**
     * Returns the security settings for Braid's own clients.
     *
     * @param overrides properties that override the file
     * @throws CliException if the settings are invalid
     */
    public ClientSecurity forBraid(Map<String, String> overrides) {
        try {
            if (security == null) {
                security = ClientSecurity.of(with(overrides));
            }
            return security;
        } catch (IllegalArgumentException e) {
            throw usageError(e);
        }
    }

    /**
     * Checks whether the security settings match the listener of a reachable broker.
     *
     * @param overrides properties that override the file
     * @return a one-line description of the mismatch, or empty if there is none
     */
    public Optional<String> mismatch(HostPort broker, Map<String, String> overrides) {
        try {
            return ClientSecurity.check(with(overrides))
                    .mismatch(broker.host(), broker.port(), CHECK_TIMEOUT)
                    .map(Throwable::getMessage);
        } catch (IllegalArgumentException e) {
            throw usageError(e);
        }
    }

    private Map<String, String> with(Map<String, String> overrides) {
        Map<String, String> all = new HashMap<>(properties());
        all.putAll(overrides);
        TokenSources.allow(all);
        return all;
    }

    private CliException usageError(IllegalArgumentException e) {
        return CliException.usage((fileName.isEmpty() ? "" : fileName + ": ") + e.getMessage());
    }
}
