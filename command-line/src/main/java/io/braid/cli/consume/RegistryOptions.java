package io.braid.cli.consume;

import io.braid.broker.schema.remote.RegistryTransport;
import io.braid.broker.schema.remote.SchemaRegistry;
import io.braid.cli.connection.BrokerRegistry;
import io.braid.cli.connection.RegistrySettings;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Progress;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that decode records with a schema registry; a picocli mixin. */
final class RegistryOptions {
    @Option(
            names = "--decode",
            description = "Print Avro, Protobuf and JSON Schema keys and values as JSON. This is the default on a"
                    + " terminal. Uses the built-in registry, or the client properties schema.registry.url and"
                    + " basic.auth.user.info.")
    private boolean decode;

    @Option(names = "--no-decode", description = "Print the stored bytes, even on a terminal.")
    private boolean raw;

    @Option(
            names = "--schema-registry",
            paramLabel = "URL",
            description = "Decode with this schema registry. Implies --decode.")
    private Optional<String> url = Optional.empty();

    private boolean filters;

    private boolean explicit() {
        return decode || url.isPresent();
    }

    private boolean enabled() {
        return explicit() || (!raw && Progress.isTerminal(1));
    }

    /**
     * Returns the decoder, or empty if decoding is off.
     *
     * @param properties the user's client properties
     * @throws CliException if the settings are missing or invalid
     */
    Optional<RecordDecoder> decoder(Map<String, String> properties, BrokerRegistry builtIn) {
        if (raw && explicit()) {
            throw CliException.usage("--no-decode cannot be combined with --decode or --schema-registry");
        }
        if (!enabled()) {
            return Optional.empty();
        }
        Optional<RegistryTransport> external = RegistrySettings.external(url, properties);
        if (explicit() && external.isEmpty() && !builtIn.exists()) {
            throw CliException.usage("--decode requires a schema registry; pass --schema-registry URL, or set"
                    + " schema.registry.url in the client properties");
        }
        return Optional.of(
                new RecordDecoder(new SchemaRegistry(NodeRuntime.SYSTEM, external.orElse(builtIn)), explicit()));
    }

    /** Returns a decoder for a filter, which decodes even if the output is raw. */
    RecordDecoder filterDecoder(Map<String, String> properties, BrokerRegistry builtIn) {
        filters = true;
        return new RecordDecoder(
                new SchemaRegistry(
                        NodeRuntime.SYSTEM,
                        RegistrySettings.external(url, properties).orElse(builtIn)),
                explicit());
    }

    void removeUsed(Map<String, String> settings) {
        if (filters || enabled()) {
            RegistrySettings.removeFrom(settings);
        }
    }
}
