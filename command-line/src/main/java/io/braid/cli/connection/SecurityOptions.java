package io.braid.cli.connection;

import io.braid.broker.config.HostPort;
import io.braid.broker.config.TextFile;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Console;
import io.braid.client.network.ClientSecurity;
import io.braid.client.network.TokenSources;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import picocli.CommandLine.Option;

/** The client configuration file, which holds the TLS and SASL settings; a picocli mixin. */
public final class SecurityOptions {
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(2);

    @Option(
            names = "--command-config",
            paramLabel = "FILE",
            description = "A file of Kafka client properties, such as bootstrap.servers, security.protocol, ssl.* and"
                    + " sasl.*. 'braid secure' generates one. Default: $BRAID_CLIENT_CONFIG.")
    private Path file;

    private Endpoint.ConfigFile source;
    private ClientSecurity security;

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
            source = new Endpoint.ConfigFile(read(), file != null);
        }
        return source;
    }

    /** Warns of the file's other properties, for commands that use only its addresses and security settings. */
    public void warnOfUnused(Console console) {
        properties().keySet().stream()
                .filter(key -> !ClientSecurity.isOne(key))
                .sorted()
                .forEach(key -> console.error(key + " in --command-config has no effect on this command"));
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
        return CliException.usage((fileName().isEmpty() ? "" : fileName() + ": ") + e.getMessage());
    }

    private String fileName() {
        return file == null ? System.getenv().getOrDefault("BRAID_CLIENT_CONFIG", "") : file.toString();
    }

    private Map<String, String> read() {
        Map<String, String> read = new HashMap<>();
        if (!fileName().isEmpty()) {
            Properties lines = new Properties();
            try {
                lines.load(new StringReader(TextFile.read(Path.of(fileName()))));
            } catch (IOException | IllegalArgumentException e) {
                throw CliException.usage(e.getMessage());
            }
            lines.stringPropertyNames()
                    .forEach(key -> read.put(key, lines.getProperty(key).strip()));
        }
        return read;
    }
}
