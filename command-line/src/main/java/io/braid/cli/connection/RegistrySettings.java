package io.braid.cli.connection;

import io.braid.broker.config.key.SchemaRegistryKeys;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.schema.remote.HttpTransport;
import io.braid.broker.schema.remote.RegistryConfig;
import io.braid.broker.schema.remote.RegistryTransport;
import io.braid.cli.console.CliException;
import io.braid.protocol.runtime.NodeRuntime;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Reads the client properties of an external schema registry. */
public final class RegistrySettings {
    /** The key for the credentials in the properties of Confluent's serializers. */
    private static final String SERIALIZER_USER_INFO = "basic.auth.user.info";

    private RegistrySettings() {}

    /**
     * Returns the registry that the URL, or else the properties, name.
     *
     * @throws CliException if a setting is invalid
     */
    public static Optional<RegistryTransport> external(Optional<String> url, Map<String, String> properties) {
        Map<String, String> settings = new HashMap<>(properties);
        url.ifPresent(text -> settings.put(SchemaRegistryKeys.URL.name(), text));
        settings.putIfAbsent(SchemaRegistryKeys.USER_INFO.name(), settings.getOrDefault(SERIALIZER_USER_INFO, ""));
        return Optional.of(value(SchemaRegistryKeys.URL, settings))
                .filter(urls -> !urls.isEmpty())
                .map(urls -> new RegistryConfig(
                        urls,
                        value(SchemaRegistryKeys.USER_INFO, settings),
                        Duration.ofMillis(value(SchemaRegistryKeys.TIMEOUT_MS, settings))))
                .map(config -> new HttpTransport(NodeRuntime.SYSTEM, config));
    }

    private static <T> T value(ConfigKey<T> key, Map<String, String> settings) {
        String text = settings.getOrDefault(key.name(), key.defaultText());
        if (key.check(text).isPresent()) { // the message omits the value, which may hold a password
            throw CliException.usage(key.name() + " must be " + key.type().allowed());
        }
        return key.type().parse(text);
    }

    /** Removes the registry's properties, so that a producer or consumer reports only the others as unused. */
    public static void removeFrom(Map<String, String> settings) {
        settings.remove(SchemaRegistryKeys.URL.name());
        settings.remove(SchemaRegistryKeys.USER_INFO.name());
        settings.remove(SchemaRegistryKeys.TIMEOUT_MS.name());
        settings.remove(SERIALIZER_USER_INFO);
        settings.remove("basic.auth.credentials.source", "USER_INFO");
    }
}
