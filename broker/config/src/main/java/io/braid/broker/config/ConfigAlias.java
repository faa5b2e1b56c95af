package io.braid.broker.config;

import static io.braid.broker.config.ConfigType.integer;

import java.util.Optional;

/**
 * Another name under which a node's file gives a key: the same value, or one in a coarser unit, such as {@code
 * log.retention.hours}. Immutable.
 *
 * @param view the key that the name looks like to those who ask for it
 * @param key the key that it stands for
 * @param factor what a value is multiplied by; 1 for the same value
 */
record ConfigAlias(ConfigKey<?> view, ConfigKey<?> key, long factor) {

    /** The same value under another name. */
    static ConfigAlias name(String name, ConfigKey<?> key) {
        return new ConfigAlias(key.named(name), key, 1);
    }

    /** {@code name=n} means {@code key = n * factor}. */
    static ConfigAlias unit(String name, ConfigKey<Long> key, String unit, long factor) {
        ConfigKey<Integer> view = ConfigKey.key(
                name,
                integer(-1, Integer.MAX_VALUE),
                divided(key.defaultText(), factor),
                unit,
                "What " + key.name() + " says, in " + unit + ". Not set when that is no whole number.");
        return new ConfigAlias(view, key, factor);
    }

    String name() {
        return view.name();
    }

    /** What is wrong with a text under this name; empty when nothing is. */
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

    /** The text of the key that a text under this name stands for. */
    String toKey(String text) {
        if (factor == 1) {
            return text;
        }
        long count = Long.parseLong(text.trim());
        return Long.toString(count < 0 ? count : Math.multiplyExact(count, factor));
    }

    /** The text under this name that says the same as one of the key; empty for none. */
    String fromKey(String text) {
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
                "stands for " + key.name() + "=" + factor + " times the value, which must be "
                        + key.type().allowed());
    }
}
