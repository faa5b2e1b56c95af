package io.braid.broker.http.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.config.key.TopicKeys;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.operations.GroupOperations;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.protocol.page.GroupMembersResponse.Summary;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Gives routes access to this broker's cluster metadata. Routes must consult the authorizer before they expose any of
 * it.
 *
 * @param nodeId the id of this broker
 */
public record Cluster(int nodeId, MetadataSource metadata, Authorizer authorizer) {

    public ClusterImage image() {
        return metadata.image();
    }

    /** Returns a topic, or empty if it does not exist. Rejects a caller who may not describe it. */
    public Optional<TopicImage> topic(Call call, String name) {
        authorize(call, AclOperation.DESCRIBE, name);
        return image().topic(name);
    }

    /** Returns the topic named in the path. */
    public TopicImage topic(Call call) {
        String name = call.path("topic");
        return topic(call, name).orElseThrow(() -> missing(name));
    }

    /** Passes the topic in the path to a handler. Leaves the event loop first if the topic is only on disk. */
    public <T> CompletableFuture<T> withTopic(Call call, Function<TopicImage, CompletableFuture<T>> handler) {
        ClusterImage image = image();
        return !image.hasTopicFiles() || image.isTopicInMemory(call.path("topic"))
                ? handler.apply(topic(call))
                : call.client().offLoop(() -> handler.apply(topic(call)));
    }

    public static List<Integer> runningBrokers(ClusterImage image) {
        return image.brokers().stream()
                .filter(broker -> !broker.fenced())
                .map(BrokerImage::id)
                .toList();
    }

    public boolean hasKeyIndex(TopicImage topic) {
        String setting = image().settings(topic).get(TopicKeys.KEY_INDEX.name());
        return setting != null && !topic.isView() && TopicKeys.KEY_INDEX.type().parse(setting);
    }

    public static HttpError missing(String topic) {
        return Topic.isValid(topic)
                ? HttpError.of(Errors.UNKNOWN_TOPIC_OR_PARTITION, "topic " + topic + " does not exist")
                : HttpError.of(
                        Errors.INVALID_TOPIC_EXCEPTION,
                        "invalid topic name " + topic
                                + "; use 1 to 249 letters, digits, dots, hyphens and underscores");
    }

    /** Rejects a caller who may not describe the cluster. */
    public void authorizeDescribe(Call call) {
        authorizeOnCluster(call, AclOperation.DESCRIBE);
    }

    /** Rejects a caller who may not perform an operation on the cluster. */
    public void authorizeOnCluster(Call call, AclOperation operation) {
        if (!authorizer.allowsOnCluster(call.caller(), operation)) {
            throw HttpError.of(Errors.CLUSTER_AUTHORIZATION_FAILED, "no " + operation + " permission on the cluster");
        }
    }

    /** Rejects a caller who may not perform an operation on a topic. */
    public void authorize(Call call, AclOperation operation, String topic) {
        if (!authorizer.allowsOnTopic(call.caller(), operation, topic)) {
            throw HttpError.of(Errors.TOPIC_AUTHORIZATION_FAILED, "no " + operation + " permission on topic " + topic);
        }
    }

    /** Returns the group named in the path. Rejects a caller who may not perform an operation on it. */
    public String group(Call call, AclOperation operation) {
        String group = call.path("group");
        if (!authorizer.allows(call.caller(), operation, ResourceType.GROUP, group)) {
            throw HttpError.of(Errors.GROUP_AUTHORIZATION_FAILED, "no " + operation + " permission on group " + group);
        }
        return group;
    }

    /** Describes the group in the path. Without the offsets topic, no group exists and a request would time out. */
    public CompletableFuture<Optional<Summary>> findGroup(Call call) {
        return image().topic(Topic.GROUP_METADATA_TOPIC_NAME).isEmpty()
                ? CompletableFuture.completedFuture(Optional.empty())
                : new GroupOperations(call.client(), call.path("group")).find();
    }

    /** Rejects a partition that the topic does not have. */
    public static void checkPartition(long partition, TopicImage topic) {
        if (partition < 0 || partition >= topic.partitionCount()) {
            throw HttpError.of(
                    Errors.UNKNOWN_TOPIC_OR_PARTITION,
                    "topic " + topic.name() + " has no partition " + partition + "; its partitions are 0 to "
                            + (topic.partitionCount() - 1));
        }
    }
}
