package io.braid.broker.config;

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
 * The keys that one kind of thing (a node, a topic, a group) has, in the order of their documentation. It validates
 * everything at once and knows no key but its own. Immutable.
 */
public final class ConfigTable {

    /** A run of keys under one heading. */
    record Section(String title, String text, List<ConfigKey<?>> keys) {
        /** Whether there is no more to say about the keys than why they have no effect. */
        boolean isUnused() {
            return keys.stream().allMatch(key -> key.doc().isEmpty());
        }
    }

    /** Keys of Kafka's, known by how their names begin, that a node cannot do without understanding them. */
    record Refusal(String prefix, String why) {}

    private final String kind;
    private final List<Section> sections;
    private final List<ConfigAlias> aliases;
    private final List<Refusal> refusals;
    private final List<ConfigKey<?>> ofListeners;
    private final Map<String, ConfigKey<?>> byName = new LinkedHashMap<>();

    private ConfigTable(
            String kind,
            List<Section> sections,
            List<ConfigAlias> aliases,
            List<Refusal> refusals,
            List<ConfigKey<?>> ofListeners) {
        this.ofListeners = List.copyOf(ofListeners);
        this.kind = kind;
        this.sections = List.copyOf(sections);
        this.aliases = List.copyOf(aliases);
        this.refusals = List.copyOf(refusals);
        for (Section section : sections) {
            for (ConfigKey<?> key : section.keys()) {
                if (byName.put(key.name(), key) != null) {
                    throw new IllegalArgumentException("key twice: " + key.name());
                }
                key.type().parse(key.defaultText());
            }
        }
    }

    static Builder builder(String kind) {
        return new Builder(kind);
    }

    static final class Builder {
        private final String kind;
        private final List<Section> sections = new ArrayList<>();
        private final List<ConfigAlias> aliases = new ArrayList<>();
        private final List<Refusal> refusals = new ArrayList<>();
        private final List<ConfigKey<?>> ofListeners = new ArrayList<>();

        private Builder(String kind) {
            this.kind = kind;
        }

        Builder section(String title, String text, ConfigKey<?>... keys) {
            sections.add(new Section(title, text, List.of(keys)));
            return this;
        }

        Builder section(String title, String text, List<ConfigKey<?>> keys) {
            sections.add(new Section(title, text, keys));
            return this;
        }

        /** Its key has the alias's value unless it, or an alias named before, is given. */
        Builder alias(ConfigAlias alias) {
            aliases.add(alias);
            return this;
        }

        /** Keys whose names begin so are refused, saying {@code why}, unless the table has them. */
        Builder refuse(String prefix, String why) {
            refusals.add(new Refusal(prefix, why));
            return this;
        }

        /** Keys that may also be given for one listener alone, see {@link ListenerConfig}. */
        Builder ofListeners(List<ConfigKey<?>> keys) {
            ofListeners.addAll(keys);
            return this;
        }

        ConfigTable build() {
            return new ConfigTable(kind, sections, aliases, refusals, ofListeners);
        }
    }

    /** The keys of this table, and of another one behind them. */
    ConfigTable and(ConfigTable other) {
        List<Section> all = new ArrayList<>(sections);
        all.addAll(other.sections);
        return new ConfigTable(kind, all, aliases, refusals, ofListeners);
    }

    /** What has these keys: {@code node}, {@code topic}, {@code rule} or {@code group}. */
    public String kind() {
        return kind;
    }

    List<Section> sections() {
        return sections;
    }

    List<ConfigAlias> aliases() {
        return aliases;
    }

    /** All keys in the order of the documentation. */
    public Collection<ConfigKey<?>> keys() {
        return List.copyOf(byName.values());
    }

    public Optional<ConfigKey<?>> find(String name) {
        return Optional.<ConfigKey<?>>ofNullable(byName.get(name)).or(() -> ofListener(name));
    }

    /** The key that a name gives for one listener, under that name. */
    private Optional<ConfigKey<?>> ofListener(String name) {
        if (!name.startsWith(ListenerConfig.PREFIX)) {
            return Optional.empty();
        }
        return ofListeners.stream()
                .filter(key -> name.length()
                                > ListenerConfig.PREFIX.length() + key.name().length() + 1
                        && name.endsWith("." + key.name()))
                .findFirst()
                .map(key -> key.named(name));
    }

    /** Everything that is wrong with the texts, in the order of the keys' names; empty when all is well. */
    public List<ConfigProblem> check(Map<String, String> texts) {
        List<ConfigProblem> problems = new ArrayList<>();
        new TreeMap<>(texts).forEach((name, text) -> check(name, text).ifPresent(problems::add));
        aliases.forEach(alias -> contradiction(alias, texts).ifPresent(problems::add));
        return problems;
    }

    /** What is wrong with one key and its value; empty when nothing is. */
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
        return Optional.of(refusal(name, text).orElseGet(() -> unknown(name, text)));
    }

    /** Why a key that the table does not have is refused whatever its value is; empty for one that is merely unknown. */
    Optional<ConfigProblem> refusal(String name, String text) {
        return refusals.stream()
                .filter(refusal -> name.startsWith(refusal.prefix()))
                .findFirst()
                .map(refusal -> new ConfigProblem(name, text, refusal.why()));
    }

    /** All names of the key that {@code name} is one of; only itself when there is no such key. */
    Set<String> names(String name) {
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
     * The values of all keys, given or default.
     *
     * @throws ConfigException with every problem, when there is one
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

    /** Two names of one key that say different things. */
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
                        "is the same key as " + alias.key().name() + "=" + other + ": leave one out"));
    }

    /** The name that one which the table does not have was probably meant to be. */
    Optional<String> nearest(String name) {
        List<String> known = new ArrayList<>(byName.keySet());
        aliases.forEach(a -> known.add(a.name()));
        return NearestName.of(name, known);
    }

    private ConfigProblem unknown(String name, String text) {
        String hint = nearest(name).map(n -> "; did you mean " + n + "?").orElse("");
        return new ConfigProblem(name, text, "unknown " + kind + " key" + hint);
    }
}
