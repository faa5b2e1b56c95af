package io.braid.broker.config.value;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One key of a {@link ConfigTable}. Immutable.
 *
 * @param <T> the type of the parsed value
 * @param defaultText the default as it would appear in a file, or an empty string if there is none
 * @param doc the description for the reference page
 * @param brokerKey the broker key from which this key inherits its default
 * @param ignored the reason why the key has no effect, or empty if the key is effective
 */
public record ConfigKey<T>(
        String name,
        ConfigType<T> type,
        String defaultText,
        String doc,
        Change change,
        Optional<String> brokerKey,
        Optional<String> ignored) {

    /** Determines when a change to the key takes effect. */
    public enum Change {
        /** The key is read once at startup, and AlterConfigs rejects it. */
        AT_START,
        /** The key can be updated dynamically, for one broker or for all brokers. */
        AT_RUN_TIME
    }

    private static final Pattern LINK = Pattern.compile("\\[([^\\]]+)]\\([^)]+\\)");

    /** Creates a key that is read at startup. */
    public static <T> ConfigKey<T> key(String name, ConfigType<T> type, String defaultText, String doc) {
        return new ConfigKey<>(name, type, defaultText, doc, Change.AT_START, Optional.empty(), Optional.empty());
    }

    /** Creates a key that is read at startup, and is empty by default. */
    public static <T> ConfigKey<T> key(String name, ConfigType<T> type, String doc) {
        return key(name, type, "", doc);
    }

    /** Creates a key that has no effect, and no description other than the reason. */
    public static <T> ConfigKey<T> unused(String name, ConfigType<T> type, String defaultText, String reason) {
        return key(name, type, defaultText, "").ignored(reason);
    }

    /** Returns the keys among the constants of a class, in the order of their declaration. */
    public static List<ConfigKey<?>> declaredIn(Class<?> constants) {
        List<ConfigKey<?>> keys = new ArrayList<>();
        try {
            for (Field field : constants.getDeclaredFields()) {
                if (field.getType() == ConfigKey.class) {
                    field.setAccessible(true);
                    keys.add((ConfigKey<?>) field.get(null));
                }
            }
        } catch (IllegalAccessException e) {
            throw new IllegalArgumentException("a key in " + constants + " is inaccessible", e);
        }
        return List.copyOf(keys);
    }

    @SafeVarargs
    public static List<ConfigKey<?>> concat(List<ConfigKey<?>>... lists) {
        List<ConfigKey<?>> keys = new ArrayList<>();
        for (List<ConfigKey<?>> list : lists) {
            keys.addAll(list);
        }
        return List.copyOf(keys);
    }

    /** Creates a placeholder for a key that this broker does not know. */
    public static ConfigKey<String> unknown(String name) {
        ConfigType<String> type = ConfigType.of(ConfigType.Wire.UNKNOWN, "a string", text -> text);
        return unused(name, type, "", "This broker does not recognize the key.").atRunTime();
    }

    /** Returns a copy under another name, for use in the node's configuration file. */
    public ConfigKey<T> named(String other) {
        return key(other, type, defaultText, "An alias for " + name + ".");
    }

    /** Returns a copy that can be updated dynamically. */
    public ConfigKey<T> atRunTime() {
        return new ConfigKey<>(name, type, defaultText, doc, Change.AT_RUN_TIME, brokerKey, ignored);
    }

    /** Returns a copy that inherits its default from the broker's value of {@code key}. */
    public ConfigKey<T> defaultFrom(ConfigKey<?> key) {
        return new ConfigKey<>(name, type, key.defaultText(), doc, change, Optional.of(key.name()), ignored);
    }

    /** Returns the topic or group key that overrides this broker key, and has its type and unit. */
    public ConfigKey<T> overriddenBy(String other, String otherDoc) {
        return key(other, type, defaultText, otherDoc).defaultFrom(this);
    }

    /** Returns a copy whose description adds that Kafka has another default. */
    public ConfigKey<T> withKafkaDefault(int value) {
        String extended = doc + " Kafka's default is " + value + ".";
        return new ConfigKey<>(name, type, defaultText, extended, change, brokerKey, ignored);
    }

    /** Returns a copy that is accepted for compatibility but has no effect, for the given reason. */
    public ConfigKey<T> ignored(String reason) {
        return new ConfigKey<>(name, type, defaultText, doc, change, brokerKey, Optional.of(reason));
    }

    /** Returns the full description for DescribeConfigs, without Markdown links. */
    public String documentation() {
        String all =
                ignored.map(reason -> (doc + " No effect. " + reason).trim()).orElse(doc);
        return LINK.matcher(all).replaceAll("$1");
    }

    public boolean isList() {
        return type.wire() == ConfigType.Wire.LIST;
    }

    /** Returns the value for display, with secrets hidden. */
    public String shown(String text) {
        return type.wire() == ConfigType.Wire.PASSWORD && !text.isEmpty() ? "(hidden)" : text;
    }

    /** Validates {@code text} as a value of this key and returns the problem, if any. */
    public Optional<ConfigProblem> check(String text) {
        try {
            type.parse(text);
            return Optional.empty();
        } catch (InvalidValueException e) {
            return Optional.of(new ConfigProblem(name, shown(text), e.getMessage()));
        } catch (IllegalArgumentException e) {
            return Optional.of(new ConfigProblem(name, shown(text), "must be " + type.allowed() + inUnit()));
        }
    }

    private String inUnit() {
        return type.unit().isEmpty() ? "" : " (" + type.unit() + ")";
    }

    @Override
    public String toString() {
        return name;
    }
}
