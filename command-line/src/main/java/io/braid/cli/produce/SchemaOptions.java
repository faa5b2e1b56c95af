package io.braid.cli.produce;

import io.braid.broker.config.key.RecordPart;
import io.braid.broker.schema.SchemaSelector;
import io.braid.broker.schema.remote.RegistryTransport;
import io.braid.cli.connection.ClientOptions;
import io.braid.cli.connection.RegistrySettings;
import io.braid.cli.console.CliException;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options that encode keys and values with a schema; a picocli mixin. */
final class SchemaOptions {
    @Option(
            names = "--value-schema",
            paramLabel = "SCHEMA",
            description =
                    "Encode JSON values with a schema: latest (of the topic's subject), SUBJECT:VERSION, an id, or"
                            + " none. Default: latest if the topic's validation rejects plain JSON.")
    private Optional<String> value = Optional.empty();

    @Option(names = "--key-schema", paramLabel = "SCHEMA", description = "Like --value-schema, for keys.")
    private Optional<String> key = Optional.empty();

    @Option(
            names = "--value-message",
            paramLabel = "NAME",
            description =
                    "The Protobuf message type of values. Default: the first top-level message that has all the fields.")
    private Optional<String> valueMessage = Optional.empty();

    @Option(names = "--key-message", paramLabel = "NAME", description = "Like --value-message, for keys.")
    private Optional<String> keyMessage = Optional.empty();

    @Option(
            names = "--schema-registry",
            paramLabel = "URL",
            description = "The registry of these schemas. Default: schema.registry.url, then the built-in registry.")
    private Optional<String> url = Optional.empty();

    /** @param topic the topic whose validation selects the default schemas, or empty for no defaults */
    EncodingFormat applyTo(LineFormat format, ClientOptions options, Optional<String> topic) {
        Map<RecordPart, EncodingFormat.Choice> choices = new EnumMap<>(RecordPart.class);
        choice("--key-schema", key, keyMessage).ifPresent(choice -> choices.put(RecordPart.KEY, choice));
        choice("--value-schema", value, valueMessage).ifPresent(choice -> choices.put(RecordPart.VALUE, choice));
        if (url.isPresent() && choices.isEmpty()) {
            throw CliException.usage("--schema-registry requires --value-schema or --key-schema");
        }
        Optional<RegistryTransport> external =
                choices.isEmpty() ? Optional.empty() : RegistrySettings.external(url, options.settings(Map.of()));
        return new EncodingFormat(format, choices, options, external, topic);
    }

    private static Optional<EncodingFormat.Choice> choice(
            String option, Optional<String> schema, Optional<String> message) {
        try {
            return schema.or(() -> message.map(name -> "latest"))
                    .map(text -> new EncodingFormat.Choice(SchemaSelector.parse(text), message));
        } catch (IllegalArgumentException e) {
            throw CliException.usage(option + " " + e.getMessage());
        }
    }

    void removeUsed(Map<String, String> settings) {
        if (Stream.of(key, value, keyMessage, valueMessage).anyMatch(Optional::isPresent)) {
            RegistrySettings.removeFrom(settings);
        }
    }
}
