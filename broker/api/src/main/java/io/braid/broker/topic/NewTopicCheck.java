package io.braid.broker.topic;

import static io.braid.broker.topic.Rejections.error;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.config.CleanupPolicy;
import io.braid.broker.config.DynamicConfigs;
import io.braid.broker.config.value.ConfigProblem;
import io.braid.broker.schema.registry.SubjectAccess;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Validates the new topics of one request on the broker, with Kafka's messages and order of checks. The quorum repeats the checks that
 * depend on its state. Immutable.
 */
record NewTopicCheck(
        TopicCreator creator, Authorizer authorizer, Caller caller, ClusterImage image, DynamicConfigs dynamic) {

    /** Returns why {@code topic} cannot be created, or empty if it is valid. */
    Optional<ApiError> validate(CreatableTopic topic) {
        if (!authorizer.allowsCreation(caller, topic.name())) {
            return error(Errors.TOPIC_AUTHORIZATION_FAILED, "Authorization failed.");
        }
        return name(topic.name())
                .or(() -> configs(topic))
                .or(() -> topic.assignments().isEmpty() ? numbers(topic) : assignments(topic))
                .or(() -> isView(topic) ? view(topic) : Optional.empty())
                .or(() -> topic.configs().stream()
                        .flatMap(set ->
                                SubjectAccess.deniedSetting(authorizer, caller, set.name(), set.value()).stream())
                        .findFirst());
    }

    static boolean isView(CreatableTopic topic) {
        return topic.configs().find(TopicImage.VIEW_OF) != null;
    }

    /** Returns the configs of {@code topic} that have a value. */
    static Map<String, String> overrides(CreatableTopic topic) {
        Map<String, String> overrides = new TreeMap<>();
        for (CreatableTopicConfig config : topic.configs()) {
            if (config.value() != null) {
                overrides.put(config.name(), config.value());
            }
        }
        return overrides;
    }

    private Optional<ApiError> name(String name) {
        if (name.equals(Topic.CLUSTER_METADATA_TOPIC_NAME)) {
            return error(Errors.INVALID_REQUEST, "Creation of internal topic " + name + " is prohibited.");
        }
        return Rejections.invalidName(name).or(() -> conflict(name));
    }

    private Optional<ApiError> conflict(String name) {
        if (image.topic(name).isPresent()) {
            return error(Errors.TOPIC_ALREADY_EXISTS, "Topic '" + name + "' already exists.");
        }
        return image.topicCollidingWith(name)
                .flatMap(other -> error(
                        Errors.INVALID_TOPIC_EXCEPTION,
                        "Topic '" + name + "' collides with existing topic: " + other.name()));
    }

    private Optional<ApiError> configs(CreatableTopic topic) {
        String nulls = topic.configs().stream()
                .filter(config -> config.value() == null)
                .map(CreatableTopicConfig::name)
                .collect(Collectors.joining(","));
        if (!nulls.isEmpty()) {
            return error(Errors.INVALID_CONFIG, "Null value not supported for topic configs: " + nulls);
        }
        Map<String, String> own = overrides(topic);
        List<ConfigProblem> problems = new ArrayList<>(
                creator.newConfigs().check(image, dynamic, topic.name(), own).problems());
        own.forEach((key, value) -> CleanupPolicy.checkItems(key, value).ifPresent(problems::add));
        return problems.isEmpty()
                ? Optional.empty()
                : error(
                        Errors.INVALID_CONFIG,
                        problems.stream().map(ConfigProblem::message).collect(Collectors.joining("; ")));
    }

    private Optional<ApiError> numbers(CreatableTopic topic) {
        int replicas = topic.replicationFactor();
        if (replicas < -1 || replicas == 0) {
            return error(
                    Errors.INVALID_REPLICATION_FACTOR,
                    "Replication factor must be larger than 0, or -1 to use the default value.");
        }
        int partitions = topic.numPartitions();
        if (partitions < -1 || partitions == 0) {
            return error(Errors.INVALID_PARTITIONS, "Number of partitions was set to an invalid non-positive value.");
        }
        return Rejections.tooManyPartitions(partitions, creator.defaults().maxPartitions());
    }

    private Optional<ApiError> assignments(CreatableTopic topic) {
        if (topic.replicationFactor() != -1) {
            return error(
                    Errors.INVALID_REQUEST,
                    "A manual partition assignment was specified, but replication factor was not set to -1.");
        }
        if (topic.numPartitions() != -1) {
            return error(
                    Errors.INVALID_REQUEST,
                    "A manual partition assignment was specified, but numPartitions was not set to -1.");
        }
        int count = topic.assignments().size();
        Set<Integer> indexes = new HashSet<>();
        int replicas = topic.assignments().iterator().next().brokerIds().size();
        for (CreatableReplicaAssignment assignment : topic.assignments()) {
            if (!indexes.add(assignment.partitionIndex())) {
                return error(
                        Errors.INVALID_REPLICA_ASSIGNMENT,
                        "Found multiple manual partition assignments for partition " + assignment.partitionIndex());
            }
            Optional<ApiError> wrong = ReplicaAssignments.mismatched(image, assignment.brokerIds(), replicas);
            if (wrong.isPresent()) {
                return wrong;
            }
        }
        if (indexes.stream().anyMatch(index -> index < 0 || index >= count)) {
            return error(
                    Errors.INVALID_REPLICA_ASSIGNMENT, "partitions should be a consecutive 0-based integer sequence");
        }
        return Rejections.tooManyPartitions(count, creator.defaults().maxPartitions());
    }

    /** Checks a view, whose configs must be valid. */
    private Optional<ApiError> view(CreatableTopic topic) {
        String prefix = topic.configs().find(TopicImage.VIEW_OF).value();
        if (!authorizer.allowsOnPrefix(caller, AclOperation.READ, ResourceType.TOPIC, prefix)) {
            return error(
                    Errors.TOPIC_AUTHORIZATION_FAILED,
                    "Creating a view of '" + prefix + "' requires READ permission on all topics with that prefix.");
        }
        if (!topic.assignments().isEmpty() || topic.numPartitions() > 1) {
            return error(
                    Errors.INVALID_PARTITIONS,
                    "A view has one partition for each shard of its source topics; omit the partition count and"
                            + " the replica assignment.");
        }
        return Optional.empty();
    }
}
