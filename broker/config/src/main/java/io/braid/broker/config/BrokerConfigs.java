package io.braid.broker.config;

import io.braid.broker.config.ConfigEntry.Synonym;
import io.braid.broker.config.key.BalancerKeys;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.QuorumKeys;
import io.braid.broker.config.key.RemoteStorageKeys;
import io.braid.broker.config.key.TopicDefaultKeys;
import io.braid.broker.config.key.TopicKeys;
import io.braid.broker.config.value.ConfigAlias;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigProblem;
import io.braid.broker.config.value.ConfigValues;
import io.braid.controller.balance.BalancerSettings;
import io.braid.image.ClusterImage;
import io.braid.image.config.ConfigResourceType;
import io.braid.protocol.keys.KeyPartitioner;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** This broker's configuration: the static values, overridden by dynamic values from AlterConfigs. Immutable. */
public final class BrokerConfigs {

    private static final int MAX_UNKNOWN_NAME = 250;

    private final ConfigValues node;

    /** Creates the configuration from the broker's static values. */
    public BrokerConfigs(ConfigValues node) {
        this.node = node;
    }

    /** Returns every key with its effective value and source (resource BROKER, named by the node id). */
    public List<ConfigEntry> describe(DynamicConfigs dynamic) {
        Map<String, ConfigEntry> entries = new LinkedHashMap<>();
        for (ConfigKey<?> key : NodeKeys.TABLE.keys()) {
            entries.put(key.name(), ConfigEntry.of(key, !isDynamic(key), synonyms(key, node, dynamic)));
        }
        for (ConfigAlias alias : NodeKeys.TABLE.aliases()) {
            entries.put(alias.name(), entries.get(alias.key().name()).as(alias));
        }
        for (String name : node.given().keySet()) { // Per-listener keys.
            NodeKeys.TABLE
                    .find(name)
                    .ifPresent(key -> entries.computeIfAbsent(
                            name, one -> ConfigEntry.of(key, true, synonyms(key, node, dynamic))));
        }
        TreeSet<String> set = new TreeSet<>(dynamic.cluster().keySet());
        set.addAll(dynamic.broker().keySet());
        for (String name : set) {
            entries.computeIfAbsent(name, unknown -> {
                ConfigKey<?> key = ConfigKey.unknown(name);
                return ConfigEntry.of(key, true, synonyms(key, node, dynamic)).withoutDefault();
            });
        }
        return List.copyOf(entries.values());
    }

    /** Returns only the dynamic cluster-wide defaults (resource BROKER with an empty name). */
    public List<ConfigEntry> describeClusterDefaults(Map<String, String> cluster) {
        List<ConfigEntry> entries = new ArrayList<>();
        new TreeMap<>(cluster).forEach((name, value) -> {
            Optional<ConfigKey<?>> known = NodeKeys.TABLE.find(name);
            Synonym synonym = new Synonym(name, value, ConfigSource.DYNAMIC_DEFAULT_BROKER);
            entries.add(
                    ConfigEntry.of(known.orElseGet(() -> ConfigKey.unknown(name)), known.isEmpty(), List.of(synonym)));
        });
        return entries;
    }

    /**
     * Validates a dynamic update for one broker or for all brokers, and returns the problem, if any. As in Kafka,
     * unknown keys are accepted, because tools that configure plugins rely on that.
     */
    public Optional<ConfigProblem> checkAlter(String name, String value) {
        if (name.equals(KeyPartitioner.CONFIG)) {
            return Optional.of(new ConfigProblem(name, value, TopicKeys.PARTITIONER_PER_TOPIC));
        }
        Optional<ConfigKey<?>> key = NodeKeys.TABLE.find(name);
        if (key.isPresent() && !isDynamic(key.get())) {
            return Optional.of(new ConfigProblem(
                    name,
                    key.get().shown(value),
                    "cannot be updated dynamically; set it in the node's configuration file"));
        }
        for (ConfigAlias alias : NodeKeys.TABLE.aliases()) {
            if (alias.name().equals(name)) {
                String target = alias.key().name();
                return Optional.of(new ConfigProblem(
                        name, value, "is valid only in the node's configuration file; set " + target + " instead"));
            }
        }
        if (key.isPresent()) {
            return key.get().check(value).or(() -> checkTiering(name, value));
        }
        return name.length() > MAX_UNKNOWN_NAME
                ? Optional.of(new ConfigProblem(name.substring(0, MAX_UNKNOWN_NAME), value, "the name is too long"))
                : NodeKeys.TABLE.checkUnsupported(name, value);
    }

    private Optional<ConfigProblem> checkTiering(String name, String value) {
        ConfigKey<Boolean> enable = RemoteStorageKeys.LOG_REMOTE_STORAGE_ENABLE;
        return name.equals(enable.name())
                        && enable.type().parse(value)
                        && node.get(RemoteStorageKeys.URL).isEmpty()
                ? Optional.of(new ConfigProblem(name, value, RemoteStorageKeys.NEEDS_URL))
                : Optional.empty();
    }

    public boolean isKnown(String name) {
        return NodeKeys.TABLE.find(name).isPresent();
    }

    /** Returns the known key that is most similar to an unknown name, or empty if none is close. */
    public Optional<String> nearestKey(String name) {
        return NodeKeys.TABLE.nearest(name);
    }

    /**
     * Validates the constraints between keys after a dynamic update, and returns the problem, if any.
     *
     * @param dynamic the dynamic values after the update
     */
    public Optional<ConfigProblem> checkTogether(DynamicConfigs dynamic) {
        return TopicConfigs.compactionLag(
                        TopicDefaultKeys.LOG_CLEANER_MIN_COMPACTION_LAG_MS,
                        TopicDefaultKeys.LOG_CLEANER_MAX_COMPACTION_LAG_MS,
                        key -> effective(key, dynamic))
                .or(() -> checkClusterWide(dynamic.broker()));
    }

    private static Optional<ConfigProblem> checkClusterWide(Map<String, String> ofBroker) {
        return Stream.concat(BalancerKeys.all().stream(), Stream.of(RemoteStorageKeys.LOG_RETENTION_PAUSED))
                .map(ConfigKey::name)
                .filter(ofBroker::containsKey)
                .findFirst()
                .map(name -> new ConfigProblem(
                        name,
                        ofBroker.get(name),
                        "applies to the entire cluster; set it as the default for all brokers"));
    }

    /** Returns the effective values of all keys. */
    public ConfigValues values(DynamicConfigs dynamic) {
        Map<String, String> given = new HashMap<>(node.given());
        for (ConfigKey<?> key : NodeKeys.TABLE.keys()) {
            Synonym synonym = synonyms(key, node, dynamic).get(0);
            if (synonym.source() != ConfigSource.DEFAULT) {
                given.put(key.name(), synonym.value());
            }
        }
        return new ConfigValues(NodeKeys.TABLE, given);
    }

    /** Returns the effective value of one key. */
    public <T> T effective(ConfigKey<T> key, DynamicConfigs dynamic) {
        return key.type().parse(synonyms(key, node, dynamic).get(0).value());
    }

    /** Returns the values of a topic or group key without an override: those of its broker key, or its own default. */
    static List<Synonym> inherited(ConfigKey<?> key, ConfigValues node, DynamicConfigs dynamic) {
        return key.brokerKey()
                .flatMap(NodeKeys.TABLE::find)
                .map(brokerKey -> synonyms(brokerKey, node, dynamic))
                .orElseGet(() -> List.of(new Synonym(key.name(), key.defaultText(), ConfigSource.DEFAULT)));
    }

    private static List<Synonym> synonyms(ConfigKey<?> key, ConfigValues node, DynamicConfigs dynamic) {
        List<Synonym> synonyms = new ArrayList<>();
        String name = key.name();
        if (isDynamic(key)) {
            add(synonyms, name, dynamic.broker().get(name), ConfigSource.DYNAMIC_BROKER);
            add(synonyms, name, dynamic.cluster().get(name), ConfigSource.DYNAMIC_DEFAULT_BROKER);
            // A release that did not know the key accepted any value.
            synonyms.removeIf(synonym -> key.check(synonym.value()).isPresent());
        }
        if (node.isSet(name)) {
            add(synonyms, name, node.text(key), ConfigSource.STATIC_BROKER);
        }
        add(synonyms, name, key.defaultText(), ConfigSource.DEFAULT);
        return synonyms;
    }

    /** Adds the value from a source, unless it is null. */
    static void add(List<Synonym> synonyms, String name, String value, ConfigSource source) {
        if (value != null) {
            synonyms.add(new Synonym(name, value, source));
        }
    }

    private static boolean isDynamic(ConfigKey<?> key) {
        return key.change() == ConfigKey.Change.AT_RUN_TIME;
    }

    /** Returns a controller's static settings of the balancer, overridden by the cluster's dynamic defaults. */
    public static BalancerSettings balancer(ConfigValues node, ClusterImage image) {
        BrokerConfigs configs = new BrokerConfigs(node);
        DynamicConfigs dynamic = new DynamicConfigs(Map.of(), image.config(ConfigResourceType.BROKER, ""));
        return new BalancerSettings(
                configs.effective(BalancerKeys.MODE, dynamic),
                configs.effective(BalancerKeys.SETTLE_MS, dynamic),
                configs.effective(BalancerKeys.COOLDOWN_MS, dynamic),
                configs.effective(BalancerKeys.BROKER_LOST_MS, dynamic),
                configs.effective(BalancerKeys.TOLERANCE, dynamic) / BalancerKeys.PERCENT,
                configs.effective(BalancerKeys.MIN_TRAFFIC, dynamic),
                configs.effective(BalancerKeys.MIN_BYTES, dynamic),
                configs.effective(BalancerKeys.DISK_LIMIT, dynamic) / BalancerKeys.PERCENT,
                configs.effective(BalancerKeys.MAX_COPIES, dynamic),
                configs.effective(BalancerKeys.COPY_RATE, dynamic),
                node.get(QuorumKeys.AUTO_LEADER_REBALANCE));
    }
}
