package io.braid.broker.config;

import io.braid.broker.config.key.TopicKeys;
import io.braid.broker.config.value.ConfigAlias;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigType;
import io.braid.log.config.Durability;
import java.util.List;

/**
 * A key with its effective value, as DescribeConfigs shows it. Immutable.
 *
 * @param value the effective value; empty if not set
 * @param readOnly whether AlterConfigs rejects the key
 * @param synonyms every source that supplies a value, in order of precedence; the first is the effective one
 */
public record ConfigEntry(
        ConfigKey<?> key, String value, ConfigSource source, boolean readOnly, List<Synonym> synonyms) {

    /** A value from one source. */
    public record Synonym(String name, String value, ConfigSource source) {}

    public ConfigEntry {
        synonyms = List.copyOf(synonyms);
    }

    static ConfigEntry of(ConfigKey<?> key, boolean readOnly, List<Synonym> synonyms) {
        List<Synonym> understood = synonyms.stream()
                .map(s -> new Synonym(s.name(), key.type().normalize(s.value()), s.source()))
                .toList();
        Synonym effective = understood.get(0);
        return new ConfigEntry(key, effective.value(), effective.source(), readOnly, understood);
    }

    /** Returns a copy without the default among its synonyms. Used for keys that inherit from no other key. */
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

    /** Returns a copy under an alias of the key. */
    ConfigEntry as(ConfigAlias alias) {
        return of(
                alias.view(),
                true,
                synonyms.stream()
                        .map(s -> new Synonym(alias.name(), alias.fromKey(s.value()), s.source()))
                        .toList());
    }

    /** Returns whether the value is a secret, or could be one because the key is unknown. */
    public boolean isSensitive() {
        return key.type().wire() == ConfigType.Wire.UNKNOWN || key.type().wire() == ConfigType.Wire.PASSWORD;
    }

    /** Returns an entry for the same key whose only value is the given cluster-specific default. */
    public ConfigEntry withDefault(String text) {
        return of(key, readOnly, List.of(new Synonym(name(), text, ConfigSource.DEFAULT)));
    }

    /** Returns the entry of a topic with this many replicas, on which the default of min.insync.replicas depends. */
    public ConfigEntry forReplicas(int replicas) {
        return isDefault() && key.equals(TopicKeys.MIN_INSYNC_REPLICAS)
                ? withDefault(Integer.toString(Durability.defaultInSync(replicas)))
                : this;
    }

    public String name() {
        return key.name();
    }

    public boolean isDefault() {
        return source == ConfigSource.DEFAULT;
    }
}
