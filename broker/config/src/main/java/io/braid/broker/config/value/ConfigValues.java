package io.braid.broker.config.value;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The validated values of all keys in a table, including defaults. Immutable. */
public final class ConfigValues {

    private final ConfigTable table;
    private final Map<String, String> given;
    private final List<String> dropped;

    /** The values must have passed {@link ConfigTable#check(Map)}. */
    public ConfigValues(ConfigTable table, Map<String, String> given) {
        this(table, given, List.of());
    }

    /** {@code dropped} names the settings without effect that were removed before validation. */
    public ConfigValues(ConfigTable table, Map<String, String> given, List<String> dropped) {
        this.dropped = List.copyOf(dropped);
        this.table = table;
        this.given = Map.copyOf(given);
    }

    public ConfigTable table() {
        return table;
    }

    /** Returns the parsed value of a key in this table. */
    public <T> T get(ConfigKey<T> key) {
        return key.type().parse(text(key));
    }

    /** Returns the value as the user wrote it, or the default. */
    public String text(ConfigKey<?> key) {
        return given.getOrDefault(key.name(), key.defaultText());
    }

    /** Returns whether the key was set explicitly, even if to its default. */
    public boolean isSet(String name) {
        return given.containsKey(name);
    }

    /** Returns the keys that were set but have no effect, sorted by name. */
    public List<String> withoutEffect() {
        return Stream.concat(
                        dropped.stream(),
                        given.keySet().stream()
                                .filter(name -> table.find(name)
                                        .flatMap(ConfigKey::ignored)
                                        .isPresent()))
                .sorted()
                .toList();
    }

    /** Returns the explicit settings, sorted by name and with aliases resolved. */
    public Map<String, String> given() {
        return new TreeMap<>(given);
    }
}
