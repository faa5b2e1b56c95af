package io.braid.cli.mirror;

import io.braid.broker.config.value.HostPort;
import io.braid.broker.mirror.source.PermittedLogins;
import io.braid.broker.mirror.source.SourceSettings;
import io.braid.cli.connection.ClientOptions;
import io.braid.cli.connection.Endpoint;
import io.braid.cli.connection.Profiles;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Console;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.clients.CommonClientConfigs;
import picocli.CommandLine.Option;

/** The addresses and client properties of a link's source; a picocli mixin. */
final class SourceOptions {

    @Option(
            names = "--from",
            paramLabel = "HOST:PORT",
            description = "Comma-separated addresses of the source's brokers.")
    private String from;

    @Option(
            names = "--command-config",
            paramLabel = "FILE",
            description =
                    "A file of Kafka client properties for the source, such as security.protocol, ssl.* and sasl.*.")
    private Path file;

    boolean hasFile() {
        return file != null;
    }

    /** Returns the value of {@code --from}, or else {@code bootstrap.servers} from the file. */
    Optional<String> named() {
        String key = CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG;
        return from != null
                ? Optional.of(normalize("--from", from))
                : Optional.ofNullable(properties().get(key)).map(given -> normalize(key, given));
    }

    /** Like {@link #named}, but throws a {@link CliException} if there are no addresses. */
    String addresses() {
        return named().orElseThrow(() -> CliException.usage("specify the source's brokers with --from HOST:PORT"));
    }

    private static String normalize(String origin, String addresses) {
        return Endpoint.parse(origin, addresses).stream()
                .map(HostPort::toString)
                .collect(Collectors.joining(","));
    }

    /** Returns the file's properties as they are written. */
    Map<String, String> properties() {
        return file == null ? Map.of() : Profiles.read(file);
    }

    /**
     * Returns the settings that a link stores, and warns of the keys that have no effect.
     *
     * @throws CliException if a link cannot use a key
     */
    Map<String, String> settings(Console console, String addresses) {
        Map<String, String> settings = StoreFiles.inline(properties());
        settings.remove(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG);
        try {
            SourceSettings checked = SourceSettings.of(addresses, settings, PermittedLogins.OF_USER);
            checked.ignored().forEach(key -> console.error(key + " in --command-config has no effect on a link"));
            return checked.accepted();
        } catch (IllegalArgumentException e) {
            throw CliException.usage((file == null ? "" : file + ": ") + e.getMessage());
        }
    }

    /** Returns the options with which this process connects to the source. */
    ClientOptions client(String addresses) {
        return ClientOptions.ofOtherCluster(addresses, file);
    }
}
