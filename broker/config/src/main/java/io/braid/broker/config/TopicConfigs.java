package io.braid.broker.config;

import io.braid.broker.config.ConfigEntry.Synonym;
import io.braid.image.PrefixRules;
import io.braid.log.compact.TopicCompaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * The settings of topics on this broker: an override on the topic, else that of the rule with the longest prefix, else what was set on
 * the broker or on all brokers while they run, else the broker's file, else the default. Immutable.
 *
 * <p>Where only values count, {@code overrides} are those of the topic over those of its rules, see {@link PrefixRules#settings}.
 */
public final class TopicConfigs {

    private final ConfigValues node;

    /**
     * @param node the values of the broker's file
     */
    public TopicConfigs(ConfigValues node) {
        this.node = node;
    }

    /**
     * Everything that is wrong with a topic's settings, in the order of the keys' names; empty when all is well.
     *
     * @param own what is set on the topic itself
     * @param overrides that, and what its rules say
     */
    public List<ConfigProblem> check(Map<String, String> own, Map<String, String> overrides, DynamicConfigs dynamic) {
        List<ConfigProblem> problems = TopicKeys.TABLE.check(own);
        return problems.isEmpty() ? checkTogether(overrides, dynamic).stream().toList() : problems;
    }

    /** What is wrong with settings together, each of which is valid by itself; empty when nothing is. */
    public Optional<ConfigProblem> checkTogether(Map<String, String> overrides, DynamicConfigs dynamic) {
        String records = overrides.get(TopicKeys.VIEW_RECORDS.name());
        if (records != null && !overrides.containsKey(TopicKeys.VIEW_OF.name())) {
            return Optional.of(new ConfigProblem(
                    TopicKeys.VIEW_RECORDS.name(),
                    records,
                    "needs " + TopicKeys.VIEW_OF.name() + ", as it is for views"));
        }
        return compactionLag(
                TopicKeys.MIN_COMPACTION_LAG_MS,
                TopicKeys.MAX_COMPACTION_LAG_MS,
                key -> effective(key, overrides, dynamic));
    }

    /** A record must not have to stay out of compaction for longer than it may. */
    static Optional<ConfigProblem> compactionLag(
            ConfigKey<Long> least, ConfigKey<Long> longest, ToLongFunction<ConfigKey<Long>> value) {
        long min = value.applyAsLong(least);
        long max = value.applyAsLong(longest);
        return min <= max
                ? Optional.empty()
                : Optional.of(new ConfigProblem(
                        least.name(), Long.toString(min), "must be at most " + longest.name() + ", which is " + max));
    }

    /** What is wrong with one setting of a rule; empty when nothing is. */
    public Optional<ConfigProblem> checkRule(String name, String value) {
        return TopicKeys.OF_VIEWS.stream().anyMatch(key -> key.name().equals(name))
                ? Optional.of(new ConfigProblem(name, value, "is for a view, and not for a rule"))
                : RuleKeys.TABLE.check(name, value);
    }

    /** What is wrong with one setting; for AlterConfigs, where each key stands alone. */
    public Optional<ConfigProblem> check(String name, String value) {
        return TopicKeys.TABLE.check(name, value);
    }

    /**
     * Every key with its effective value and where it comes from, for DescribeConfigs.
     *
     * @param own what is set on the topic itself
     * @param rules that it falls under, the longest prefix first
     */
    public List<ConfigEntry> describe(Map<String, String> own, List<PrefixRules.Rule> rules, DynamicConfigs dynamic) {
        return describe(TopicKeys.TABLE, own, rules, dynamic);
    }

    /**
     * As {@link #describe}, for a rule.
     *
     * @param shorter the rules with shorter prefixes of this one's
     */
    public List<ConfigEntry> describeRule(
            Map<String, String> own, List<PrefixRules.Rule> shorter, DynamicConfigs dynamic) {
        return describe(RuleKeys.TABLE, own, shorter, dynamic);
    }

    private List<ConfigEntry> describe(
            ConfigTable table, Map<String, String> own, List<PrefixRules.Rule> rules, DynamicConfigs dynamic) {
        List<ConfigEntry> entries = new ArrayList<>();
        boolean view = own.containsKey(TopicKeys.VIEW_OF.name());
        for (ConfigKey<?> key : table.keys()) {
            if (!view && TopicKeys.OF_VIEWS.contains(key)) {
                continue;
            }
            ConfigEntry entry = ConfigEntry.of(key, false, places(key, own, rules, dynamic));
            entries.add(key.brokerKey().isPresent() ? entry : entry.withoutDefault());
        }
        return entries;
    }

    /** The value of one key. */
    public <T> T effective(ConfigKey<T> key, Map<String, String> overrides, DynamicConfigs dynamic) {
        return key.type()
                .parse(places(key, overrides, List.of(), dynamic).get(0).value());
    }

    /** What the data path acts on; compute it once for each image, not for each request. */
    public TopicSettings settings(Map<String, String> overrides, DynamicConfigs dynamic) {
        List<String> cleanup = effective(TopicKeys.CLEANUP, overrides, dynamic);
        return new TopicSettings(
                cleanup.contains("compact"),
                cleanup.contains("delete"),
                effective(TopicKeys.RETENTION_MS, overrides, dynamic),
                Math.max(-1, effective(TopicKeys.RETENTION_BYTES, overrides, dynamic)),
                effective(TopicKeys.MAX_MESSAGE_BYTES, overrides, dynamic),
                effective(TopicKeys.MAX_DECOMPRESSED_MESSAGE_BYTES, overrides, dynamic),
                effective(TopicKeys.MIN_INSYNC_REPLICAS, overrides, dynamic),
                effective(TopicKeys.TIMESTAMP_TYPE, overrides, dynamic).equals("LogAppendTime"),
                effective(TopicKeys.TIMESTAMP_BEFORE_MAX_MS, overrides, dynamic),
                effective(TopicKeys.TIMESTAMP_AFTER_MAX_MS, overrides, dynamic),
                effective(TopicKeys.SEGMENT_MS, overrides, dynamic),
                effective(TopicKeys.SEGMENT_BYTES, overrides, dynamic),
                effective(TopicKeys.COMPRESSION, overrides, dynamic),
                compaction(overrides, dynamic));
    }

    private TopicCompaction compaction(Map<String, String> overrides, DynamicConfigs dynamic) {
        long maxLagMs = effective(TopicKeys.MAX_COMPACTION_LAG_MS, overrides, dynamic);
        return new TopicCompaction(
                effective(TopicKeys.MIN_CLEANABLE_DIRTY_RATIO, overrides, dynamic),
                effective(TopicKeys.MIN_COMPACTION_LAG_MS, overrides, dynamic),
                maxLagMs,
                effective(TopicKeys.DELETE_RETENTION_MS, overrides, dynamic),
                Math.min(maxLagMs, effective(TopicKeys.SEGMENT_MS, overrides, dynamic)));
    }

    private List<Synonym> places(
            ConfigKey<?> key, Map<String, String> own, List<PrefixRules.Rule> rules, DynamicConfigs dynamic) {
        List<Synonym> places = new ArrayList<>();
        String override = own.get(key.name());
        if (override != null) {
            places.add(new Synonym(key.name(), override, ConfigSource.TOPIC));
        }
        for (PrefixRules.Rule rule : rules) {
            String value = rule.settings().get(key.name());
            if (value != null) {
                // Clients know no source like it; a default for many topics that is altered at run time comes closest.
                places.add(new Synonym(RuleName.of(rule, key), value, ConfigSource.DYNAMIC_DEFAULT_BROKER));
            }
        }
        key.brokerKey()
                .flatMap(NodeKeys.TABLE::find)
                .ifPresentOrElse(
                        brokerKey -> places.addAll(BrokerConfigs.places(brokerKey, node, dynamic)),
                        () -> places.add(new Synonym(key.name(), key.defaultText(), ConfigSource.DEFAULT)));
        return places;
    }
}
