package io.braid.broker.config;

import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One key of a {@link ConfigTable}. Immutable.
 *
 * @param <T> the type of the parsed value
 */
public final class ConfigKey<T> {

    /** Determines when a change to the key takes effect. */
    public enum Change {
        /** The key is read once at startup, and AlterConfigs rejects it. */
        AT_START,
        /** The key can be updated dynamically, for one broker or for all brokers. */
        AT_RUN_TIME
    }

    private static final Pattern LINK = Pattern.compile("\\[([^\\]]+)]\\([^)]+\\)");

    private final String name;
    private final ConfigType<T> type;
    private final String defaultText;
    private final String unit;
    private final String doc;
    private final Change change;
    private final String brokerKey;
    private final String ignored;

    private ConfigKey(
            String name,
            ConfigType<T> type,
            String defaultText,
            String unit,
            String doc,
            Change change,
            String brokerKey,
            String ignored) {
        this.name = Objects.requireNonNull(name);
        this.type = Objects.requireNonNull(type);
        this.defaultText = Objects.requireNonNull(defaultText);
        this.unit = Objects.requireNonNull(unit);
        this.doc = Objects.requireNonNull(doc);
        this.change = change;
        this.brokerKey = brokerKey;
        this.ignored = ignored;
    }

    /**
     * Creates a key that is read at startup.
     *
     * @param unit the unit of a numeric value, such as {@code ms} or {@code bytes}; empty if there is none
     */
    static <T> ConfigKey<T> key(String name, ConfigType<T> type, String defaultText, String unit, String doc) {
        return new ConfigKey<>(name, type, defaultText, unit, doc, Change.AT_START, "", "");
    }

    /** Creates a placeholder for a key that this broker does not know. */
    static ConfigKey<String> unknown(String name) {
        ConfigType<String> type = ConfigType.of(ConfigType.Wire.UNKNOWN, "a string", text -> text);
        return new ConfigKey<>(
                name, type, "", "", "", Change.AT_RUN_TIME, "", "This broker does not recognize the key.");
    }

    /** Returns a copy under another name, for use in the node's configuration file. */
    ConfigKey<T> named(String other) {
        return new ConfigKey<>(other, type, defaultText, unit, "An alias for " + name + ".", Change.AT_START, "", "");
    }

    /** Returns a copy that can be updated dynamically. */
    ConfigKey<T> atRunTime() {
        return new ConfigKey<>(name, type, defaultText, unit, doc, Change.AT_RUN_TIME, brokerKey, ignored);
    }

    /** Returns a copy that inherits its default from the broker's value of {@code key}. */
    ConfigKey<T> defaultFrom(ConfigKey<?> key) {
        return new ConfigKey<>(name, type, key.defaultText(), unit, doc, change, key.name(), ignored);
    }

    /** Returns the topic or group key that overrides this broker key, and has its type and unit. */
    ConfigKey<T> overriddenBy(String other, String otherDoc) {
        return key(other, type, defaultText, unit, otherDoc).defaultFrom(this);
    }

    /** Returns a copy whose description adds that Kafka has another default. */
    ConfigKey<T> withKafkaDefault(int value) {
        String extended = doc + " Kafka's default is " + value + ".";
        return new ConfigKey<>(name, type, defaultText, unit, extended, change, brokerKey, ignored);
    }

    /** Returns a copy that is accepted for compatibility but has no effect, for the given reason. */
    ConfigKey<T> ignored(String reason) {
        return new ConfigKey<>(name, type, defaultText, unit, doc, change, brokerKey, reason);
    }

    public String name() {
        return name;
    }

    public ConfigType<T> type() {
        return type;
    }

    /** Returns the default as it would appear in a file, or an empty string if there is none. */
    public String defaultText() {
        return defaultText;
    }

    /** Returns the unit of a numeric value, or an empty string if there is none. */
    public String unit() {
        return unit;
    }

    /** Returns the description for the reference page. */
    public String doc() {
        return doc;
    }

    /** Returns the full description for DescribeConfigs, without Markdown links. */
    public String documentation() {
        String all = ignored.isEmpty() ? doc : (doc + " No effect. " + ignored).trim();
        return LINK.matcher(all).replaceAll("$1");
    }

    public Change change() {
        return change;
    }

    /** Returns the broker key from which this key inherits its default. */
    public Optional<String> brokerKey() {
        return brokerKey.isEmpty() ? Optional.empty() : Optional.of(brokerKey);
    }

    /** Returns the reason why the key has no effect, or empty if the key is effective. */
    public Optional<String> ignored() {
        return ignored.isEmpty() ? Optional.empty() : Optional.of(ignored);
    }

    public boolean isList() {
        return type.wire() == ConfigType.Wire.LIST;
    }

    /** Returns the value for display, with secrets hidden. */
    String shown(String text) {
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
        return unit.isEmpty() ? "" : " (" + unit + ")";
    }

    @Override
    public String toString() {
        return name;
    }
}
