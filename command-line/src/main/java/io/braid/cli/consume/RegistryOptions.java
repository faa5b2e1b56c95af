package io.braid.cli.consume;

import io.braid.broker.config.ConfigKey;
import io.braid.broker.config.SchemaRegistryKeys;
import io.braid.broker.schema.RegistryConfig;
import io.braid.broker.schema.SchemaRegistry;
import io.braid.cli.console.CliException;
import io.braid.protocol.runtime.NodeRuntime;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that decode records with a schema registry; a picocli mixin. */
final class RegistryOptions {
    /** The key for the credentials in the properties of Confluent's serializers. */
    private static final String SERIALIZER_USER_INFO = "basic.auth.user.info";

    private static final String CREDENTIALS_SOURCE = "basic.auth.credentials.source";

    @Option(
            names = "--decode",
            description = "Print Avro, Protobuf and JSON Schema keys and values as JSON. Uses the client properties"
                    + " schema.registry.url and basic.auth.user.info.")
    private boolean decode;

    @Option(
            names = "--schema-registry",
            paramLabel = "URL",
            description = "Decode with this schema registry. Implies --decode.")
    private Optional<String> url = Optional.empty();

    private boolean enabled() {
        return decode || url.isPresent();
    }

    /**
     * Returns the decoder, or empty if decoding is off.
     *
     * @param properties the user's client properties
     * @throws CliException if the settings are missing or invalid
     */
    Optional<RecordDecoder> decoder(Map<String, String> properties) {
        if (!enabled()) {
            return Optional.empty();
        }
        Map<String, String> settings = new HashMap<>(properties);
        url.ifPresent(text -> settings.put(SchemaRegistryKeys.URL.name(), text));
        settings.putIfAbsent(SchemaRegistryKeys.USER_INFO.name(), settings.getOrDefault(SERIALIZER_USER_INFO, ""));
        List<URI> urls = value(SchemaRegistryKeys.URL, settings);
        if (urls.isEmpty()) {
            throw CliException.usage("--decode requires a schema registry; pass --schema-registry URL, or set"
                    + " schema.registry.url in the client properties");
        }
        return Optional.of(new RecordDecoder(new SchemaRegistry(
                NodeRuntime.SYSTEM,
                new RegistryConfig(
                        urls,
                        value(SchemaRegistryKeys.USER_INFO, settings),
                        Duration.ofMillis(value(SchemaRegistryKeys.TIMEOUT_MS, settings))))));
    }

    private static <T> T value(ConfigKey<T> key, Map<String, String> settings) {
        String text = settings.getOrDefault(key.name(), key.defaultText());
        if (key.check(text).isPresent()) { // the message omits the value, which may hold a password
            throw CliException.usage(key.name() + " must be " + key.type().allowed());
        }
        return key.type().parse(text);
    }

    /** Removes the properties that the decoder uses, so that the consumer reports only the others as unused. */
    void removeUsed(Map<String, String> settings) {
        if (enabled()) {
            settings.remove(SchemaRegistryKeys.URL.name());
            settings.remove(SchemaRegistryKeys.USER_INFO.name());
            settings.remove(SchemaRegistryKeys.TIMEOUT_MS.name());
            settings.remove(SERIALIZER_USER_INFO);
            settings.remove(CREDENTIALS_SOURCE, "USER_INFO");
        }
    }
}
