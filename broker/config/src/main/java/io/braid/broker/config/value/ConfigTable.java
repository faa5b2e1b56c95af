package io.braid.broker.config.value;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The keys of one kind of resource (node, topic or group), in documentation order. Validation reports all problems
 * together and rejects unknown keys. Immutable.
 */
public final class ConfigTable {
    /** Starts the name of a key for one listener. */
    public static final String LISTENER_PREFIX = "listener.name.";

    /** The keys under one heading of the reference page. */
    public record Section(String title, String text, List<ConfigKey<?>> keys) {}

    /** A prefix of Kafka keys that the node does not support and cannot safely ignore. */
    public record UnsupportedPrefix(String prefix, String why) {}

    private final String kind;
    private final List<Section> sections;
    private final List<ConfigAlias> aliases;
    private final List<UnsupportedPrefix> unsupportedPrefixes;
    private final List<ConfigKey<?>> listenerKeys;
    private final Map<String, ConfigKey<?>> byName = new LinkedHashMap<>();

    /** @param listenerKeys the keys that can also be set per listener */
    public ConfigTable(
            String kind,
            List<Section> sections,
            List<ConfigAlias> aliases,
            List<UnsupportedPrefix> unsupportedPrefixes,
            List<ConfigKey<?>> listenerKeys) {
        this.listenerKeys = List.copyOf(listenerKeys);
        this.kind = kind;
        this.sections = List.copyOf(sections);
        this.aliases = List.copyOf(aliases);
        this.unsupportedPrefixes = List.copyOf(unsupportedPrefixes);
        for (Section section : sections) {
            for (ConfigKey<?> key : section.keys()) {
                if (byName.put(key.name(), key) != null) {
                    throw new IllegalArgumentException("duplicate key: " + key.name());
                }
                key.type().parse(key.defaultText());
            }
        }
    }

    public static ConfigTable of(String kind, Section... sections) {
        return new ConfigTable(kind, List.of(sections), List.of(), List.of(), List.of());
    }

    public static Section section(String title, String text, ConfigKey<?>... keys) {
        return new Section(title, text, List.of(keys));
    }

    public static Section section(String title, String text, List<ConfigKey<?>> keys) {
        return new Section(title, text, keys);
    }

    /** Returns a table with the keys of this table followed by the keys of another. */
    public ConfigTable and(ConfigTable other) {
        List<Section> all = new ArrayList<>(sections);
        all.addAll(other.sections);
        return new ConfigTable(kind, all, aliases, unsupportedPrefixes, listenerKeys);
    }

    List<Section> sections() {
        return sections;
    }

    public List<ConfigAlias> aliases() {
        return aliases;
    }

    /** Returns all keys in documentation order. */
    public Collection<ConfigKey<?>> keys() {
        return List.copyOf(byName.values());
    }

    public Optional<ConfigKey<?>> find(String name) {
        return Optional.<ConfigKey<?>>ofNullable(byName.get(name)).or(() -> findListenerKey(name));
    }

    /** Returns whether the name is a key or an alias. */
    public boolean isKey(String name) {
        return find(name).isPresent() || names(name).size() > 1;
    }

    /** Resolves a listener-prefixed name to a key with that name. */
    private Optional<ConfigKey<?>> findListenerKey(String name) {
        if (!name.startsWith(LISTENER_PREFIX)) {
            return Optional.empty();
        }
        return listenerKeys.stream()
                .filter(key ->
                        name.length() > LISTENER_PREFIX.length() + key.name().length() + 1
                                && name.endsWith("." + key.name()))
                .findFirst()
                .map(key -> key.named(name));
    }

    /** Validates all settings and returns the problems, sorted by key. */
    public List<ConfigProblem> check(Map<String, String> texts) {
        List<ConfigProblem> problems = new ArrayList<>();
        new TreeMap<>(texts).forEach((name, text) -> check(name, text).ifPresent(problems::add));
        aliases.forEach(alias -> contradiction(alias, texts).ifPresent(problems::add));
        return problems;
    }

    /** Validates one setting and returns the problem, if any. */
    public Optional<ConfigProblem> check(String name, String text) {
        Optional<ConfigKey<?>> key = find(name);
        if (key.isPresent()) {
            return key.get().check(text);
        }
        for (ConfigAlias alias : aliases) {
            if (alias.name().equals(name)) {
                return alias.check(text);
            }
        }
        return Optional.of(checkUnsupported(name, text).orElseGet(() -> unknown(name, text)));
    }

    /** Returns the problem if the key is unsupported, whatever its value, or empty if it is merely unknown. */
    public Optional<ConfigProblem> checkUnsupported(String name, String text) {
        return unsupportedPrefixes.stream()
                .filter(rejection -> name.startsWith(rejection.prefix()))
                .findFirst()
                .map(rejection -> new ConfigProblem(name, text, rejection.why()));
    }

    /** Returns all names of a key, given its main name or an alias. An unknown name is returned by itself. */
    public Set<String> names(String name) {
        String key = aliases.stream()
                .filter(alias -> alias.name().equals(name))
                .map(alias -> alias.key().name())
                .findFirst()
                .orElse(name);
        Set<String> names = new HashSet<>(Set.of(key));
        aliases.stream().filter(alias -> alias.key().name().equals(key)).forEach(alias -> names.add(alias.name()));
        return names;
    }

    /**
     * Validates the settings and returns the values of all keys, including defaults.
     *
     * @throws ConfigException with all problems, if there are any
     */
    public ConfigValues parse(Map<String, String> texts) throws ConfigException {
        List<ConfigProblem> problems = check(texts);
        if (!problems.isEmpty()) {
            throw new ConfigException(problems);
        }
        Map<String, String> given = new TreeMap<>(texts);
        for (ConfigAlias alias : aliases) {
            String text = given.remove(alias.name());
            if (text != null) {
                given.putIfAbsent(alias.key().name(), alias.toKey(text));
            }
        }
        return new ConfigValues(this, given);
    }

    /** Reports an alias and its key that are set to different values. */
    private Optional<ConfigProblem> contradiction(ConfigAlias alias, Map<String, String> texts) {
        String text = texts.get(alias.name());
        String other = texts.get(alias.key().name());
        return alias.factor() > 1
                        || text == null
                        || other == null
                        || text.trim().equals(other.trim())
                ? Optional.empty()
                : Optional.of(new ConfigProblem(
                        alias.name(),
                        text,
                        "is an alias for " + alias.key().name() + ", which is set to " + other
                                + "; remove one of the two"));
    }

    /** Returns the known name that is most similar to a misspelled one. */
    public Optional<String> nearest(String name) {
        List<String> known = new ArrayList<>(byName.keySet());
        aliases.forEach(a -> known.add(a.name()));
        return NearestName.of(name, known);
    }

    private ConfigProblem unknown(String name, String text) {
        String hint = nearest(name).map(n -> "; did you mean " + n + "?").orElse("");
        return new ConfigProblem(name, text, "unknown " + kind + " key" + hint);
    }
}
