package io.braid.broker.config;

import io.braid.broker.config.ConfigEntry.Synonym;
import io.braid.broker.config.key.GroupBounds;
import io.braid.broker.config.key.GroupKeys;
import io.braid.broker.config.key.StreamsGroupKeys;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigProblem;
import io.braid.broker.config.value.ConfigValues;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The configuration of groups (resource GROUP). Unset keys use the broker's values. Immutable. */
public final class GroupConfigs {

    private final ConfigValues node;

    /** Creates the configuration from the broker's static values. */
    public GroupConfigs(ConfigValues node) {
        this.node = node;
    }

    /** Validates one setting and returns the problem, if any. */
    public Optional<ConfigProblem> check(String name, String value) {
        return GroupKeys.TABLE.check(name, value).or(() -> checkBounds(name, value));
    }

    private Optional<ConfigProblem> checkBounds(String name, String value) {
        if (name.equals("streams.num.standby.replicas")) {
            int greatest = node.get(StreamsGroupKeys.MAX_STANDBY_REPLICAS);
            return Integer.parseInt(value.trim()) <= greatest
                    ? Optional.empty()
                    : Optional.of(new ConfigProblem(
                            name,
                            value,
                            "must be at most " + greatest + " (" + StreamsGroupKeys.MAX_STANDBY_REPLICAS + ")"));
        }
        GroupBounds bounds = GroupBounds.find(name).orElse(null);
        if (bounds == null) {
            return Optional.empty();
        }
        int wanted = Integer.parseInt(value.trim());
        int least = node.get(bounds.least());
        int greatest = node.get(bounds.greatest());
        return wanted >= least && wanted <= greatest
                ? Optional.empty()
                : Optional.of(new ConfigProblem(
                        name,
                        value,
                        "must be from " + least + " to " + greatest + " (" + bounds.least() + " and "
                                + bounds.greatest() + ")"));
    }

    /** Returns every key with its effective value and source, given the group's {@link QueueDefaults}. */
    public List<ConfigEntry> describe(
            Map<String, String> overrides, Map<String, String> defaults, DynamicConfigs dynamic) {
        List<ConfigEntry> entries = new ArrayList<>();
        for (ConfigKey<?> key : GroupKeys.TABLE.keys()) {
            List<Synonym> synonyms = new ArrayList<>();
            BrokerConfigs.add(synonyms, key.name(), overrides.get(key.name()), ConfigSource.GROUP);
            synonyms.addAll(
                    defaults.containsKey(key.name())
                            ? List.of(new Synonym(key.name(), defaults.get(key.name()), ConfigSource.DEFAULT))
                            : BrokerConfigs.inherited(key, node, dynamic));
            entries.add(ConfigEntry.of(key, false, synonyms));
        }
        return entries;
    }
}
