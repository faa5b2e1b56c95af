package io.braid.broker.config;

import io.braid.broker.config.ConfigEntry.Synonym;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.RecordPart;
import io.braid.broker.config.key.RemoteStorageKeys;
import io.braid.broker.config.key.RuleKeys;
import io.braid.broker.config.key.TopicKeys;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigProblem;
import io.braid.broker.config.value.ConfigTable;
import io.braid.broker.config.value.ConfigValues;
import io.braid.image.PrefixRules;
import io.braid.image.StreamSettings;
import io.braid.log.compact.TopicCompaction;
import io.braid.log.config.Durability;
import io.braid.log.config.FlushMode;
import io.braid.protocol.keys.KeyPartitioner;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Resolves topic configurations on this broker. In order of precedence, a value comes from the topic's override, the
 * rule with the longest prefix, the dynamic configuration of this broker or of all brokers, the broker's file, or the
 * default. Immutable.
 *
 * <p>For methods that do not report sources, {@code overrides} holds the topic's settings merged over those of its
 * rules. See {@link PrefixRules#settings}.
 */
public final class TopicConfigs {
    private static final ConfigKey<Long> BACKGROUND_FLUSH_MS =
            NodeKeys.LOG_FLUSH_INTERVAL_MS.defaultFrom(NodeKeys.LOG_FLUSH_INTERVAL_MS);

    private final ConfigValues node;

    /** Creates the resolver from the broker's static values. */
    public TopicConfigs(ConfigValues node) {
        this.node = node;
    }

    /**
     * Validates a topic's settings and returns the problems, sorted by key.
     *
     * @param own the settings of the topic itself
     * @param overrides those settings merged with the settings of its rules
     */
    public List<ConfigProblem> check(Map<String, String> own, Map<String, String> overrides, DynamicConfigs dynamic) {
        List<ConfigProblem> problems = TopicKeys.TABLE.check(own);
        return problems.isEmpty()
                ? checkKeyIndex(own, false)
                        .or(() -> checkTogether(overrides, dynamic))
                        .or(() -> checkTimeToLive(overrides, dynamic))
                        .or(() -> checkSafety(Map.of(), own))
                        .stream()
                        .toList()
                : problems;
    }

    private Optional<ConfigProblem> checkTimeToLive(Map<String, String> overrides, DynamicConfigs dynamic) {
        String seconds = overrides.get(StreamSettings.TTL_SECONDS);
        return Optional.ofNullable(seconds)
                .flatMap(text -> settings(overrides, dynamic)
                        .expiresBefore(TimeUnit.SECONDS.toMillis(Long.parseLong(text.trim()))))
                .map(reason -> new ConfigProblem(StreamSettings.TTL_SECONDS, seconds, reason));
    }

    /** Rejects the {@link UnsafeValues} that a change adds to the stored settings of a topic, rule or broker. */
    public Optional<ConfigProblem> checkSafety(Map<String, String> stored, Map<String, String> resulting) {
        return UnsafeValues.checkChanges(stored, resulting);
    }

    /** Rejects an index for a view or an internal topic, given the topic's own, individually valid settings. */
    public static Optional<ConfigProblem> checkKeyIndex(Map<String, String> own, boolean internal) {
        String value = own.get(TopicKeys.KEY_INDEX.name());
        boolean view = own.containsKey(TopicKeys.VIEW_OF.name());
        return value != null && (view || internal) && TopicKeys.KEY_INDEX.type().parse(value)
                ? Optional.of(new ConfigProblem(
                        TopicKeys.KEY_INDEX.name(),
                        value,
                        view
                                ? "cannot be set for a view, which stores no records; set it for the view's topics"
                                : "cannot be set for an internal topic"))
                : Optional.empty();
    }

    /** Validates the constraints between individually valid settings and returns the problem, if any. */
    public Optional<ConfigProblem> checkTogether(Map<String, String> overrides, DynamicConfigs dynamic) {
        for (ConfigKey<?> key : TopicKeys.VIEW_KEYS) {
            String value = overrides.get(key.name());
            if (value != null && !overrides.containsKey(TopicKeys.VIEW_OF.name())) {
                return Optional.of(new ConfigProblem(
                        key.name(), value, "applies only to views and requires " + TopicKeys.VIEW_OF.name()));
            }
        }
        if (!effective(TopicKeys.KEY_INDEX_HEADERS, overrides, dynamic).isEmpty()
                && !overrides.containsKey(TopicKeys.KEY_INDEX.name())) {
            String name = TopicKeys.KEY_INDEX_HEADERS.name();
            return Optional.of(
                    new ConfigProblem(name, overrides.get(name), "needs the key index; also set key.index=true"));
        }
        String partitioner = overrides.get(KeyPartitioner.CONFIG);
        if (KeyPartitioner.named(partitioner) != KeyPartitioner.NONE
                && overrides.containsKey(TopicKeys.VIEW_OF.name())) {
            return Optional.of(new ConfigProblem(
                    KeyPartitioner.CONFIG, partitioner, "cannot be set for a view, which stores no records"));
        }
        return compactionLag(
                        TopicKeys.MIN_COMPACTION_LAG_MS,
                        TopicKeys.MAX_COMPACTION_LAG_MS,
                        key -> effective(key, overrides, dynamic))
                .or(() -> checkTiering(overrides, dynamic));
    }

    /** Skips limits that come only from the broker, so that its defaults cannot make a short retention invalid. */
    private Optional<ConfigProblem> checkTiering(Map<String, String> overrides, DynamicConfigs dynamic) {
        if (!effective(TopicKeys.REMOTE_STORAGE_ENABLE, overrides, dynamic)) {
            return Optional.empty();
        }
        String enable = TopicKeys.REMOTE_STORAGE_ENABLE.name();
        if (overrides.containsKey(enable) && node.get(RemoteStorageKeys.URL).isEmpty()) {
            return Optional.of(new ConfigProblem(enable, overrides.get(enable), RemoteStorageKeys.NEEDS_URL));
        }
        return Stream.of(LocalRetentionLimit.TIME, LocalRetentionLimit.SIZE)
                .filter(limit -> overrides.containsKey(enable)
                        || overrides.containsKey(limit.local().name()))
                .flatMap(limit -> limit.check(key -> effective(key, overrides, dynamic)).stream())
                .findFirst();
    }

    /** Checks that the minimum compaction lag does not exceed the maximum. */
    static Optional<ConfigProblem> compactionLag(
            ConfigKey<Long> least, ConfigKey<Long> longest, ToLongFunction<ConfigKey<Long>> value) {
        long min = value.applyAsLong(least);
        long max = value.applyAsLong(longest);
        return min <= max
                ? Optional.empty()
                : Optional.of(new ConfigProblem(
                        least.name(), Long.toString(min), "must be at most " + longest.name() + ", which is " + max));
    }

    /** Validates one setting of a rule and returns the problem, if any. */
    public Optional<ConfigProblem> checkRule(String name, String value) {
        if (StreamSettings.KEYS.contains(name)) {
            return Optional.of(
                    new ConfigProblem(name, value, "cannot be set in a rule; set it when you create the stream"));
        }
        if (name.equals(KeyPartitioner.CONFIG)) {
            return Optional.of(new ConfigProblem(name, value, TopicKeys.PARTITIONER_PER_TOPIC));
        }
        return TopicKeys.VIEW_KEYS.stream().anyMatch(key -> key.name().equals(name))
                ? Optional.of(new ConfigProblem(name, value, "applies only to views and cannot be set in a rule"))
                : RuleKeys.check(name, value);
    }

    /** Validates one setting in isolation, for AlterConfigs, and returns the problem, if any. */
    public Optional<ConfigProblem> check(String name, String value) {
        return TopicKeys.TABLE.check(name, value);
    }

    /**
     * Returns every key with its effective value and source, for DescribeConfigs.
     *
     * @param own the settings of the topic itself
     * @param rules the rules that match the topic, longest prefix first
     */
    public List<ConfigEntry> describe(Map<String, String> own, List<PrefixRules.Rule> rules, DynamicConfigs dynamic) {
        return describe(TopicKeys.TABLE, own, rules, dynamic);
    }

    /**
     * Like {@link #describe}, but for a rule.
     *
     * @param shorter the rules from which this rule inherits, because its prefix starts with theirs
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
            if (!view && TopicKeys.VIEW_KEYS.contains(key)) {
                continue;
            }
            List<Synonym> synonyms = synonyms(key, own, rules, dynamic);
            if (TopicKeys.LISTED_IF_SET.contains(key) && !isSetForTopic(key, synonyms.get(0))) {
                continue;
            }
            ConfigEntry entry = ConfigEntry.of(key, key.equals(TopicKeys.VIEW_OF), synonyms);
            entries.add(key.brokerKey().isPresent() ? entry : entry.withoutDefault());
        }
        return entries;
    }

    /** The broker's {@code flush} does not count, because tools would copy it to Kafka with each topic. */
    private static boolean isSetForTopic(ConfigKey<?> key, Synonym first) {
        return first.source() != ConfigSource.DEFAULT
                && !(key.equals(TopicKeys.FLUSH) && first.source() == ConfigSource.STATIC_BROKER);
    }

    /** Returns the effective value of one key. */
    public <T> T effective(ConfigKey<T> key, Map<String, String> overrides, DynamicConfigs dynamic) {
        return key.type()
                .parse(synonyms(key, overrides, List.of(), dynamic).get(0).value());
    }

    /** Resolves the settings that the data path uses. Call this once per metadata image, not per request. */
    public TopicSettings settings(Map<String, String> overrides, DynamicConfigs dynamic) {
        List<String> cleanup = effective(TopicKeys.CLEANUP, overrides, dynamic);
        boolean tiered = effective(TopicKeys.REMOTE_STORAGE_ENABLE, overrides, dynamic);
        ToLongFunction<ConfigKey<Long>> value = key -> effective(key, overrides, dynamic);
        long flushMessages = flushMessages(overrides, dynamic);
        return new TopicSettings(
                cleanup.contains("compact"),
                cleanup.contains("delete"),
                effective(TopicKeys.RETENTION_MS, overrides, dynamic),
                synonyms(TopicKeys.RETENTION_MS, overrides, List.of(), dynamic)
                                .get(0)
                                .source()
                        != ConfigSource.DEFAULT,
                Math.max(-1, effective(TopicKeys.RETENTION_BYTES, overrides, dynamic)),
                effective(TopicKeys.MAX_MESSAGE_BYTES, overrides, dynamic),
                effective(TopicKeys.MAX_DECOMPRESSED_MESSAGE_BYTES, overrides, dynamic),
                new Durability(
                        minInSyncReplicas(overrides, dynamic),
                        effective(TopicKeys.FLUSH, overrides, dynamic) == FlushMode.GROUP ? 1 : flushMessages),
                new Durability(0, flushMessages),
                effective(TopicKeys.TIMESTAMP_TYPE, overrides, dynamic).equals("LogAppendTime"),
                effective(TopicKeys.TIMESTAMP_BEFORE_MAX_MS, overrides, dynamic),
                effective(TopicKeys.TIMESTAMP_AFTER_MAX_MS, overrides, dynamic),
                effective(TopicKeys.SEGMENT_MS, overrides, dynamic),
                effective(TopicKeys.SEGMENT_BYTES, overrides, dynamic),
                effective(TopicKeys.COMPRESSION, overrides, dynamic),
                compaction(overrides, dynamic),
                tiered,
                tiered ? LocalRetentionLimit.TIME.limit(value) : -1,
                tiered ? LocalRetentionLimit.SIZE.limit(value) : -1,
                effective(TopicKeys.KEY_INDEX, overrides, dynamic) && !overrides.containsKey(TopicKeys.VIEW_OF.name()),
                Set.copyOf(effective(TopicKeys.KEY_INDEX_HEADERS, overrides, dynamic)),
                schema(RecordPart.KEY, overrides, dynamic),
                schema(RecordPart.VALUE, overrides, dynamic));
    }

    private int minInSyncReplicas(Map<String, String> overrides, DynamicConfigs dynamic) {
        ConfigKey<Integer> key = TopicKeys.MIN_INSYNC_REPLICAS;
        return synonyms(key, overrides, List.of(), dynamic).get(0).source() == ConfigSource.DEFAULT
                ? Durability.BY_REPLICAS
                : effective(key, overrides, dynamic);
    }

    /** A shard has one timer for all its topics, so a topic with a shorter {@code flush.ms} flushes every write. */
    private long flushMessages(Map<String, String> overrides, DynamicConfigs dynamic) {
        long backgroundMs = effective(BACKGROUND_FLUSH_MS, Map.of(), dynamic);
        return effective(TopicKeys.FLUSH_MS, overrides, dynamic) < backgroundMs
                ? 1
                : effective(TopicKeys.FLUSH_MESSAGES, overrides, dynamic);
    }

    private TopicSettings.Schema schema(RecordPart part, Map<String, String> overrides, DynamicConfigs dynamic) {
        return new TopicSettings.Schema(
                part,
                part.configuredSubject(overrides),
                effective(part.validationKey(), overrides, dynamic),
                part.strategy(overrides));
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

    /** Returns whether a topic has no time limit by default, because it was created for keys or as a stream. */
    public static boolean keepsHistory(Map<String, String> own, List<PrefixRules.Rule> rules) {
        return own.containsKey(StreamSettings.CONTENT_TYPE)
                || own.containsKey(StreamSettings.TTL_SECONDS)
                || Stream.concat(Stream.of(own), rules.stream().map(PrefixRules.Rule::settings))
                        .map(settings -> settings.get(TopicKeys.KEY_HISTORY.name()))
                        .filter(Objects::nonNull)
                        .findFirst()
                        .map(TopicKeys.KEY_HISTORY.type()::parse)
                        .orElse(false);
    }

    private List<Synonym> synonyms(
            ConfigKey<?> key, Map<String, String> own, List<PrefixRules.Rule> rules, DynamicConfigs dynamic) {
        List<Synonym> synonyms = new ArrayList<>();
        BrokerConfigs.add(synonyms, key.name(), own.get(key.name()), ConfigSource.TOPIC);
        for (PrefixRules.Rule rule : rules) {
            String value = rule.settings().get(key.name());
            if (value != null) {
                // The protocol has no config source for rules. A dynamic cluster-wide default is the closest match.
                synonyms.add(new Synonym(RuleName.of(rule, key), value, ConfigSource.DYNAMIC_DEFAULT_BROKER));
            }
        }
        synonyms.addAll(BrokerConfigs.inherited(key, node, dynamic));
        if (key.equals(TopicKeys.RETENTION_MS)
                && synonyms.get(0).source() == ConfigSource.DEFAULT
                && keepsHistory(own, rules)) {
            synonyms.add(0, new Synonym(key.name(), "-1", ConfigSource.DEFAULT));
        }
        return synonyms;
    }
}
