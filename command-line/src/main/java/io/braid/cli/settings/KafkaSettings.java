package io.braid.cli.settings;

import io.braid.client.consumer.ConsumerBuilder;
import io.braid.client.consumer.ShareConsumerBuilder;
import io.braid.client.producer.ProducerBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/**
 * Applies Kafka client properties to Braid's clients. Values are validated against Kafka's definitions. If a Braid
 * client supports a narrower range, the nearest supported value is used and a warning is returned. Single use, on one
 * thread.
 */
public final class KafkaSettings {
    private static final Duration MAX_DURATION = Duration.ofDays(7);
    private static final int MAX_SHARE_RECORDS = 10_000;

    private final ConfigDef definitions;
    private final Map<String, String> unused;
    private final Map<String, String> warnings = new TreeMap<>();

    private KafkaSettings(ConfigDef definitions, Map<String, String> given) {
        this.definitions = definitions;
        this.unused = new TreeMap<>(given);
    }

    /**
     * Applies the properties to a producer.
     *
     * @return a warning for each key that has no effect or whose value was adjusted, sorted by key
     * @throws ConfigException if a value is invalid or requests an unsupported feature
     */
    public static Map<String, String> apply(Map<String, String> given, ProducerBuilder<?, ?> producer) {
        KafkaSettings settings = new KafkaSettings(ProducerConfig.configDef(), given);
        new ProducerKeys(settings).applyTo(producer);
        return settings.warnings();
    }

    /** Applies the properties to a consumer, with the same warnings and errors as for a producer. */
    public static Map<String, String> apply(Map<String, String> given, ConsumerBuilder<?, ?> consumer) {
        KafkaSettings settings = new KafkaSettings(ConsumerConfig.configDef(), given);
        new ConsumerKeys(settings).applyTo(consumer);
        return settings.warnings();
    }

    /** Applies the properties to a share consumer, with the same warnings and errors as for a producer. */
    public static Map<String, String> apply(Map<String, String> given, ShareConsumerBuilder<?, ?> consumer) {
        KafkaSettings settings = new KafkaSettings(ConsumerConfig.configDef(), given);
        consumer.client(new ConnectionKeys(settings)::applyTo);
        settings.takeWithin(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, 1, MAX_SHARE_RECORDS)
                .ifPresent(count -> consumer.maxPrefetchRecords((int) count - 1));
        return settings.warnings();
    }

    private Map<String, String> warnings() {
        unused.keySet().forEach(key -> warnings.put(key, "has no effect on this command"));
        return warnings;
    }

    boolean has(String key) {
        return unused.containsKey(key);
    }

    /** Returns the value given for a key, and marks the key as used. */
    <T> Optional<T> take(String key, Class<T> type) {
        if (!unused.containsKey(key)) {
            return Optional.empty();
        }
        ConfigDef.ConfigKey definition = definitions.configKeys().get(key);
        Object value = ConfigDef.parseType(key, unused.remove(key), definition.type);
        if (definition.validator != null) {
            definition.validator.ensureValid(key, value);
        }
        return Optional.ofNullable(type.cast(value));
    }

    /** Like {@link #take}, but falls back to Kafka's default. */
    <T> T takeOrDefault(String key, Class<T> type) {
        return take(key, type)
                .orElseGet(() -> type.cast(definitions.configKeys().get(key).defaultValue));
    }

    /**
     * Returns the class names given for a key, without loading them. If any name is unknown, returns an empty list and
     * leaves the key unused.
     */
    List<String> takeClasses(String key, Set<String> known) {
        List<String> names = List.of(unused.getOrDefault(key, "").trim().split(" *, *"));
        if (!known.containsAll(names)) {
            return List.of();
        }
        unused.remove(key);
        return names;
    }

    /** Throws a {@link ConfigException} with the given reason if the key is set. */
    void rejectIfSet(String key, String reason) {
        if (!unused.getOrDefault(key, "").isBlank()) {
            throw new ConfigException(key + " cannot be used here: " + reason);
        }
    }

    /** Returns the number given for a key, if any, clamped to the supported range. */
    OptionalLong takeWithin(String key, long min, long max) {
        return has(key) ? OptionalLong.of(takeOrDefaultWithin(key, min, max)) : OptionalLong.empty();
    }

    /** Returns the number given for a key, or Kafka's default, clamped to the supported range. */
    long takeOrDefaultWithin(String key, long min, long max) {
        boolean given = has(key);
        long value = takeOrDefault(key, Number.class).longValue();
        long supported = Math.max(min, Math.min(value, max));
        if (given && supported != value) {
            warnings.put(key, "is outside the supported range; using " + supported);
        }
        return supported;
    }

    /** Returns the duration given for a key, if any, clamped to the positive, finite range of Braid's clients. */
    Optional<Duration> takeTime(String key) {
        return has(key) ? Optional.of(takeTimeOrDefault(key)) : Optional.empty();
    }

    Duration takeTimeOrDefault(String key) {
        return takeTimeOrDefault(key, MAX_DURATION);
    }

    Duration takeTimeOrDefault(String key, Duration max) {
        return Duration.ofMillis(takeOrDefaultWithin(key, 1, max.toMillis()));
    }
}
