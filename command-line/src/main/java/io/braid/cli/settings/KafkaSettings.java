package io.braid.cli.settings;

import io.braid.client.consumer.ConsumerBuilder;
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
 * What was set, by Kafka's names. Kafka's definitions say what is a value of a key; where Braid's clients allow less than Kafka does,
 * the nearest supported value is used and reported. Used once, by one thread.
 */
public final class KafkaSettings {
    private static final Duration LONGEST_PAUSE = Duration.ofDays(7);

    private final ConfigDef definitions;
    private final Map<String, String> left;
    private final Map<String, String> warnings = new TreeMap<>();

    private KafkaSettings(ConfigDef definitions, Map<String, String> given) {
        this.definitions = definitions;
        this.left = new TreeMap<>(given);
    }

    /**
     * Has a client work as it is set.
     *
     * @return a warning for each key that has no effect or whose value was adjusted, sorted by key
     * @throws ConfigException when a key has a wrong value, or asks for what cannot be had
     */
    public static Map<String, String> apply(Map<String, String> given, ProducerBuilder<?, ?> producer) {
        KafkaSettings settings = new KafkaSettings(ProducerConfig.configDef(), given);
        new ProducerKeys(settings).applyTo(producer);
        return settings.warnings();
    }

    /** Likewise. */
    public static Map<String, String> apply(Map<String, String> given, ConsumerBuilder<?, ?> consumer) {
        KafkaSettings settings = new KafkaSettings(ConsumerConfig.configDef(), given);
        new ConsumerKeys(settings).applyTo(consumer);
        return settings.warnings();
    }

    private Map<String, String> warnings() {
        left.keySet().forEach(key -> warnings.put(key, "has no effect on this command"));
        return warnings;
    }

    boolean has(String key) {
        return left.containsKey(key);
    }

    /** What is given for a key, which then has had its effect. */
    <T> Optional<T> take(String key, Class<T> type) {
        if (!left.containsKey(key)) {
            return Optional.empty();
        }
        ConfigDef.ConfigKey definition = definitions.configKeys().get(key);
        Object value = ConfigDef.parseType(key, left.remove(key), definition.type);
        if (definition.validator != null) {
            definition.validator.ensureValid(key, value);
        }
        return Optional.ofNullable(type.cast(value));
    }

    /** As {@link #take}, or Kafka's default. */
    <T> T takeOrDefault(String key, Class<T> type) {
        return take(key, type)
                .orElseGet(() -> type.cast(definitions.configKeys().get(key).defaultValue));
    }

    /** The names of classes that are given for a key; none, and the key is left, when one of them is not known. None is loaded. */
    List<String> takeClasses(String key, Set<String> known) {
        List<String> names = List.of(left.getOrDefault(key, "").trim().split(" *, *"));
        if (!known.containsAll(names)) {
            return List.of();
        }
        left.remove(key);
        return names;
    }

    /** The reason says what the client does instead. */
    void refuse(String key, String reason) {
        if (!left.getOrDefault(key, "").isBlank()) {
            throw new ConfigException(key + " cannot be used here: " + reason);
        }
    }

    /** Takes a number, if it is given, and moves it into the supported range. */
    OptionalLong takeWithin(String key, long min, long max) {
        return has(key) ? OptionalLong.of(takeOrDefaultWithin(key, min, max)) : OptionalLong.empty();
    }

    /** Takes a number or Kafka's default, and moves it into the supported range. */
    long takeOrDefaultWithin(String key, long min, long max) {
        boolean given = has(key);
        long value = takeOrDefault(key, Number.class).longValue();
        long supported = Math.max(min, Math.min(value, max));
        if (given && supported != value) {
            warnings.put(key, "is outside the supported range; using " + supported);
        }
        return supported;
    }

    /** Takes a time in milliseconds, if it is given. Braid's clients require times to be positive and finite. */
    Optional<Duration> takeTime(String key) {
        return has(key) ? Optional.of(takeTimeOrDefault(key)) : Optional.empty();
    }

    Duration takeTimeOrDefault(String key) {
        return takeTimeOrDefault(key, LONGEST_PAUSE);
    }

    Duration takeTimeOrDefault(String key, Duration max) {
        return Duration.ofMillis(takeOrDefaultWithin(key, 1, max.toMillis()));
    }
}
