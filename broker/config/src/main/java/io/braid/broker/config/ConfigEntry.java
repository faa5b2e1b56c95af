package io.braid.broker.config;

import java.util.List;

/**
 * A key with its effective value, as DescribeConfigs shows it. Immutable.
 *
 * @param key the key of the table
 * @param value the effective value as text; empty for "not set"
 * @param source where the value comes from
 * @param readOnly whether AlterConfigs refuses the key
 * @param synonyms every place that gives a value, strongest first; the first is the effective one
 */
public record ConfigEntry(
        ConfigKey<?> key, String value, ConfigSource source, boolean readOnly, List<Synonym> synonyms) {

    /** One place that gives a value. */
    public record Synonym(String name, String value, ConfigSource source) {}

    public ConfigEntry {
        synonyms = List.copyOf(synonyms);
    }

    static ConfigEntry of(ConfigKey<?> key, boolean readOnly, List<Synonym> synonyms) {
        List<Synonym> understood = synonyms.stream()
                .map(s -> new Synonym(s.name(), key.type().understood(s.value()), s.source()))
                .toList();
        Synonym effective = understood.get(0);
        return new ConfigEntry(key, effective.value(), effective.source(), readOnly, understood);
    }

    /** The same, where the default is that of no other key: such a one is no synonym. */
    ConfigEntry withoutDefault() {
        return new ConfigEntry(
                key,
                value,
                source,
                readOnly,
                synonyms.stream()
                        .filter(s -> s.source() != ConfigSource.DEFAULT)
                        .toList());
    }

    /** The same under another name of its key. */
    ConfigEntry as(ConfigAlias alias) {
        return of(
                alias.view(),
                true,
                synonyms.stream()
                        .map(s -> new Synonym(alias.name(), alias.fromKey(s.value()), s.source()))
                        .toList());
    }

    /** Whether the value is a secret, or may be one as nobody here knows what it means. */
    public boolean isSensitive() {
        return key.type().wire() == ConfigType.Wire.UNKNOWN || key.type().wire() == ConfigType.Wire.PASSWORD;
    }

    /** The same key, which has only its default, as that is in this cluster. */
    public ConfigEntry withDefault(String text) {
        return of(key, readOnly, List.of(new Synonym(name(), text, ConfigSource.DEFAULT)));
    }

    public String name() {
        return key.name();
    }

    public boolean isDefault() {
        return source == ConfigSource.DEFAULT;
    }
}
