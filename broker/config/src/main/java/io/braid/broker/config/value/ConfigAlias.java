package io.braid.broker.config.value;

import static io.braid.broker.config.value.ConfigType.integer;

import java.util.Optional;

/**
 * An alternative name for a key in the node's configuration file, with the same unit or a coarser one, such as
 * {@code log.retention.hours}. Immutable.
 *
 * @param view the key as DescribeConfigs shows it under the alias
 * @param key the key that the alias sets
 * @param factor the multiplier that converts the alias's unit to the key's unit; 1 if they are the same
 */
public record ConfigAlias(ConfigKey<?> view, ConfigKey<?> key, long factor) {

    /** Creates an alias with the same unit. */
    public static ConfigAlias name(String name, ConfigKey<?> key) {
        return new ConfigAlias(key.named(name), key, 1);
    }

    /** Creates an alias for which {@code name=n} means {@code key = n * factor}. */
    public static ConfigAlias unit(String name, ConfigKey<Long> key, String unit, long factor) {
        ConfigKey<Integer> view = ConfigKey.key(
                name,
                integer(-1, Integer.MAX_VALUE).in(unit),
                divided(key.defaultText(), factor),
                "The value of " + key.name() + " in " + unit + ". It is empty if that value is not an integer.");
        return new ConfigAlias(view, key, factor);
    }

    public String name() {
        return view.name();
    }

    /** Validates a value given under the alias and returns the problem, if any. */
    Optional<ConfigProblem> check(String text) {
        if (factor == 1) {
            return key.check(text).map(problem -> new ConfigProblem(name(), text, problem.reason()));
        }
        try {
            return key.check(toKey(text)).map(problem -> problem(text));
        } catch (NumberFormatException | ArithmeticException e) {
            return Optional.of(problem(text));
        }
    }

    /** Converts a value of the alias to a value of the key. */
    String toKey(String text) {
        if (factor == 1) {
            return text;
        }
        long count = Long.parseLong(text.trim());
        return Long.toString(count < 0 ? count : Math.multiplyExact(count, factor));
    }

    /** Converts a value of the key to the alias's unit. Returns an empty string if the conversion is not exact. */
    public String fromKey(String text) {
        return factor == 1 ? text : divided(text, factor);
    }

    private static String divided(String text, long factor) {
        long value = Long.parseLong(text.trim());
        if (value < 0) {
            return text;
        }
        return value % factor == 0 ? Long.toString(value / factor) : "";
    }

    private ConfigProblem problem(String text) {
        return new ConfigProblem(
                name(),
                text,
                "is multiplied by " + factor + " to set " + key.name() + ", which must be "
                        + key.type().allowed());
    }
}
