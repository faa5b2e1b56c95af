package io.braid.broker.admin;

import static io.braid.broker.topic.Rejections.error;

import io.braid.broker.config.BrokerConfigs;
import io.braid.broker.config.CleanupPolicy;
import io.braid.broker.config.ClientMetricsConfigs;
import io.braid.broker.config.ConfigEntry;
import io.braid.broker.config.DynamicConfigs;
import io.braid.broker.config.GroupConfigs;
import io.braid.broker.config.LoggerLevels;
import io.braid.broker.config.QueueDefaults;
import io.braid.broker.config.RuleName;
import io.braid.broker.config.TopicConfigs;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.TopicDefaultKeys;
import io.braid.broker.config.key.TopicKeys;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigProblem;
import io.braid.broker.topic.Rejections;
import io.braid.broker.topic.TopicCreator;
import io.braid.controller.NewTopicDefaults;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.PrefixRules;
import io.braid.image.TopicImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * Uniform access to the configs of all resource types, as the config APIs address them. Thread-safe.
 *
 * @param nodeId this broker's id; only its own broker configs can be described
 */
public record ResourceConfigs(
        int nodeId,
        TopicConfigs topics,
        BrokerConfigs brokers,
        GroupConfigs groups,
        ClientMetricsConfigs clientMetrics,
        LoggerLevels loggers) {
    /** The maximum length of a topic name. */
    private static final int MAX_PREFIX = 249;

    /** Returns an error if the resource name is invalid on this broker, whether or not the resource exists. */
    Optional<ApiError> validateResource(ConfigResource resource) {
        String name = resource.name();
        return switch (resource.type()) {
            case TOPIC ->
                RuleName.prefix(resource)
                        .map(ResourceConfigs::invalidPrefix)
                        .orElseGet(() -> Rejections.invalidName(name));
            case BROKER -> wrongBroker(name);
            case GROUP ->
                name.isEmpty() ? error(Errors.INVALID_REQUEST, "Group name must not be empty") : Optional.empty();
            case CLIENT_METRICS ->
                name.isEmpty()
                        ? error(Errors.INVALID_REQUEST, "Client metrics subscription name must not be empty")
                        : Optional.empty();
            case BROKER_LOGGER ->
                name.isEmpty() ? error(Errors.INVALID_REQUEST, "Broker id must not be empty") : wrongBroker(name);
            case UNKNOWN -> error(Errors.INVALID_REQUEST, "Unknown resource type");
        };
    }

    /**
     * Returns all configs of a resource that passed {@link #validateResource}. For broker "" (the cluster-wide
     * defaults), returns only the configs that are set.
     */
    List<ConfigEntry> describe(ClusterImage image, ConfigResource resource) {
        Map<String, String> set = ConfigLocation.of(resource).in(image);
        return resource.type() == ConfigResource.Type.BROKER && resource.name().isEmpty()
                ? brokers.describeClusterDefaults(set)
                : describe(image, resource, set);
    }

    /** Returns the configs that the resource would have without overrides. */
    List<ConfigEntry> inherited(ClusterImage image, ConfigResource resource) {
        return describe(image, resource, Map.of());
    }

    /** Validates one key and value for a resource, and returns the error, if any. */
    Optional<ApiError> invalid(ConfigResource resource, String key, String value) {
        return switch (resource.type()) {
            case TOPIC ->
                (RuleName.prefix(resource).isPresent() ? topics.checkRule(key, value) : topics.check(key, value))
                        .or(() -> CleanupPolicy.checkItems(key, value))
                        .flatMap(ResourceConfigs::invalidConfig);
            case GROUP -> groups.check(key, value).flatMap(ResourceConfigs::invalidConfig);
            case CLIENT_METRICS ->
                clientMetrics
                        .check(key, value)
                        .flatMap(problem -> error(
                                clientMetrics.canBeRead(key, value) ? Errors.INVALID_REQUEST : Errors.INVALID_CONFIG,
                                problem.message()));
            // Kafka returns this error although the request is well formed (KAFKA-13609).
            case BROKER ->
                brokers.checkAlter(key, value)
                        .or(() -> CleanupPolicy.checkItems(key, value))
                        .flatMap(problem -> error(Errors.INVALID_REQUEST, problem.message()));
            default -> validateResource(resource);
        };
    }

    /** Cross-validates the configs that result from a change, each valid on its own. Returns the error, if any. */
    Optional<ApiError> invalidTogether(ClusterImage image, ConfigResource resource, Map<String, String> resulting) {
        DynamicConfigs dynamic = DynamicConfigs.of(image, nodeId);
        Map<String, String> stored = ConfigLocation.of(resource).in(image);
        return switch (resource.type()) {
            case TOPIC ->
                TopicConfigs.checkKeyIndex(
                                resulting,
                                image.topic(resource.name())
                                        .filter(TopicImage::internal)
                                        .isPresent())
                        .or(() -> topics.checkTogether(overrides(image, resource, resulting), dynamic))
                        .or(() -> topics.checkSafety(stored, resulting))
                        .flatMap(ResourceConfigs::invalidConfig);
            case BROKER ->
                brokers.checkTogether(brokerConfigs(dynamic, resource, resulting))
                        .or(() -> topics.checkSafety(stored, resulting))
                        .or(() -> resource.name().isEmpty() ? conflictOnAnyBroker(image, resulting) : Optional.empty())
                        .flatMap(problem -> error(Errors.INVALID_REQUEST, problem.message()));
            default -> Optional.empty();
        };
    }

    /** Checks new defaults against each broker's own dynamic values. A conflict would keep that broker from creating topics. */
    private Optional<ConfigProblem> conflictOnAnyBroker(ClusterImage image, Map<String, String> resulting) {
        for (BrokerImage broker : image.brokers()) {
            DynamicConfigs before = DynamicConfigs.of(image, broker.id());
            Optional<ConfigProblem> problem = brokers.checkTogether(new DynamicConfigs(before.broker(), resulting));
            // An existing conflict must not block unrelated changes.
            if (problem.isPresent() && brokers.checkTogether(before).isEmpty()) {
                return problem.map(found ->
                        new ConfigProblem(found.key(), found.value(), found.reason() + " on broker " + broker.id()));
            }
        }
        return Optional.empty();
    }

    /** Returns whether the key is an unknown broker config. */
    boolean isUnknown(ConfigResource resource, String key) {
        return resource.type() == ConfigResource.Type.BROKER && !brokers.isKnown(key);
    }

    /** Returns the reason why a broker or topic config has no effect, or empty if it has one. */
    static Optional<String> whyIgnored(ConfigResource resource, String key) {
        return switch (resource.type()) {
            case BROKER -> NodeKeys.TABLE.find(key).flatMap(ConfigKey::ignored);
            case TOPIC -> TopicKeys.TABLE.find(key).flatMap(ConfigKey::ignored);
            default -> Optional.empty();
        };
    }

    /** Returns the known broker config that an unknown key most resembles. */
    Optional<String> suggestKey(String key) {
        return brokers.nearestKey(key);
    }

    private static DynamicConfigs brokerConfigs(
            DynamicConfigs dynamic, ConfigResource resource, Map<String, String> set) {
        return resource.name().isEmpty()
                ? new DynamicConfigs(Map.of(), set)
                : new DynamicConfigs(set, dynamic.cluster());
    }

    private List<ConfigEntry> describe(ClusterImage image, ConfigResource resource, Map<String, String> set) {
        DynamicConfigs dynamic = DynamicConfigs.of(image, nodeId);
        return switch (resource.type()) {
            case TOPIC ->
                RuleName.prefix(resource)
                        .map(prefix -> topics.describeRule(set, shorter(image, prefix), dynamic).stream()
                                .map(entry -> withEffectiveDefault(image, entry))
                                .toList())
                        .orElseGet(() -> describeTopic(image, resource.name(), set, dynamic));
            case GROUP -> groups.describe(set, QueueDefaults.of(image, resource.name()), dynamic);
            case BROKER ->
                brokers.describe(brokerConfigs(dynamic, resource, set)).stream()
                        .map(entry -> withEffectiveDefault(image, entry))
                        .toList();
            case CLIENT_METRICS -> clientMetrics.describe(set);
            case BROKER_LOGGER -> loggers.describe();
            default -> List.of();
        };
    }

    private List<ConfigEntry> describeTopic(
            ClusterImage image, String name, Map<String, String> set, DynamicConfigs dynamic) {
        int replicas = image.topic(name)
                .map(topic -> image.shardOf(topic, 0).settledReplicas().size())
                .orElse(1);
        return topics.describe(set, TopicCreator.rules(image, name), dynamic).stream()
                .map(entry -> entry.forReplicas(replicas))
                .toList();
    }

    /** Returns the rules for the proper prefixes of {@code prefix}. */
    private static List<PrefixRules.Rule> shorter(ClusterImage image, String prefix) {
        return image.prefixRules().of(prefix).stream()
                .filter(rule -> !rule.prefix().equals(prefix))
                .toList();
    }

    /** Returns the overrides of a topic or rule: {@code own} on top of the settings from prefix rules. */
    private static Map<String, String> overrides(ClusterImage image, ConfigResource resource, Map<String, String> own) {
        Map<String, String> all = new HashMap<>();
        List<PrefixRules.Rule> rules = RuleName.prefix(resource)
                .map(prefix -> shorter(image, prefix))
                .orElseGet(() -> TopicCreator.rules(image, resource.name()));
        for (int i = rules.size() - 1; i >= 0; i--) {
            all.putAll(rules.get(i).settings());
        }
        all.putAll(own);
        return all;
    }

    /** Replaces a default that depends on the number of brokers with its current value. */
    private static ConfigEntry withEffectiveDefault(ClusterImage image, ConfigEntry entry) {
        return entry.isDefault() && entry.name().equals(TopicDefaultKeys.DEFAULT_REPLICATION_FACTOR.name())
                ? entry.withDefault(Integer.toString(NewTopicDefaults.replicationFactor(image)))
                : entry;
    }

    private static Optional<ApiError> invalidPrefix(String prefix) {
        if (prefix.isEmpty()) {
            return error(
                    Errors.INVALID_REQUEST,
                    "A rule needs a prefix; to configure all topics, set the cluster-wide broker default (BROKER \"\").");
        }
        return prefix.length() <= MAX_PREFIX && prefix.matches(Topic.LEGAL_CHARS + "+")
                ? Optional.empty()
                : error(
                        Errors.INVALID_TOPIC_EXCEPTION,
                        "Invalid topic prefix " + prefix + ": topic names consist of at most " + MAX_PREFIX
                                + " letters, digits, '.', '_' and '-'.");
    }

    private Optional<ApiError> wrongBroker(String name) {
        if (name.isEmpty() || name.equals(Integer.toString(nodeId))) {
            return Optional.empty();
        }
        return error(
                Errors.INVALID_REQUEST,
                name.matches("-?[0-9]{1,9}")
                        ? "Unexpected broker id, expected " + nodeId + " or empty string, but received " + name
                        : "Node id must be an integer, but it is: " + name);
    }

    private static Optional<ApiError> invalidConfig(ConfigProblem problem) {
        return error(Errors.INVALID_CONFIG, problem.message());
    }
}
