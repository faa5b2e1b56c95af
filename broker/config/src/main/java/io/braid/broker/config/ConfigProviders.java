package io.braid.broker.config;

import io.braid.broker.config.value.ConfigException;
import io.braid.broker.config.value.ConfigProblem;
import io.braid.broker.config.value.ConfigType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;

/** Resolves references such as {@code ${file:/etc/secrets:password}} with Kafka's built-in providers (KIP-421). */
final class ConfigProviders {
    static final String PREFIX = "config.providers";

    private static final List<String> BUILT_IN = Stream.of("File", "Directory", "EnvVar")
            .map(name -> "org.apache.kafka.common.config.provider." + name + "ConfigProvider")
            .toList();

    private ConfigProviders() {}

    /**
     * Returns a copy of the settings with resolved values, and without the providers' own keys. Reads files.
     *
     * @throws ConfigException if a provider is not built in, or a reference cannot be resolved
     */
    static Map<String, String> resolve(Map<String, String> texts) throws ConfigException {
        List<String> names = ConfigType.split(texts.getOrDefault(PREFIX, "")).toList();
        if (names.isEmpty()) {
            return new HashMap<>(texts);
        }
        for (String name : names) {
            String key = PREFIX + "." + name + ".class";
            if (!BUILT_IN.contains(texts.getOrDefault(key, ""))) {
                throw problem(key, texts.getOrDefault(key, ""), "must be one of " + String.join(", ", BUILT_IN));
            }
        }
        Map<String, String> resolved;
        try {
            resolved = new TreeMap<>(new AbstractConfig(new ConfigDef(), texts, false).originalsStrings());
        } catch (KafkaException | IllegalArgumentException e) {
            throw problem(PREFIX, texts.get(PREFIX), String.valueOf(e.getMessage()));
        }
        resolved.keySet().removeIf(key -> key.startsWith(PREFIX));
        for (Map.Entry<String, String> setting : resolved.entrySet()) {
            for (String name : names) {
                if (setting.getValue().contains("${" + name + ":")) {
                    throw problem(
                            setting.getKey(), "(hidden)", "the provider " + name + " has no value for the reference");
                }
            }
        }
        return resolved;
    }

    private static ConfigException problem(String key, String value, String reason) {
        return new ConfigException(List.of(new ConfigProblem(key, value, reason)));
    }
}
