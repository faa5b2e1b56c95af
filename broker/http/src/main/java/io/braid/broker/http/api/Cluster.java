package io.braid.broker.http.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.topic.SortedTopicNames;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;

/**
 * The cluster as this broker knows it, for routes that show it. They show a caller nothing that they have not asked the authorizer for.
 *
 * @param nodeId this broker
 */
public record Cluster(int nodeId, MetadataSource metadata, Authorizer authorizer, SortedTopicNames names) {

    public ClusterImage image() {
        return metadata.image();
    }

    /** A topic that the caller may know of; empty when there is none. */
    public Optional<TopicImage> topic(Call call, String name) {
        if (!authorizer.allowsOnTopic(call.caller(), AclOperation.DESCRIBE, name)) {
            throw Refusal.of(Errors.TOPIC_AUTHORIZATION_FAILED, "no right to see topic " + name);
        }
        return image().topic(name);
    }

    /** The topic that the path names. */
    public TopicImage topic(Call call) {
        String name = call.path("topic");
        return topic(call, name).orElseThrow(() -> missing(name));
    }

    public static Refusal missing(String topic) {
        return Topic.isValid(topic)
                ? Refusal.of(Errors.UNKNOWN_TOPIC_OR_PARTITION, "there is no topic " + topic)
                : Refusal.of(
                        Errors.INVALID_TOPIC_EXCEPTION,
                        "no topic can be called " + topic + ": names have 1 to 249 letters, digits, dots, - and _");
    }

    /** Refuses who may not see the cluster as a whole. */
    public void describe(Call call) {
        if (!authorizer.allowsOnCluster(call.caller(), AclOperation.DESCRIBE)) {
            throw Refusal.of(Errors.CLUSTER_AUTHORIZATION_FAILED, "no right to see the cluster");
        }
    }

    /** Rejects a caller who may not do an operation on a topic. */
    public void authorize(Call call, AclOperation operation, String topic) {
        if (!authorizer.allowsOnTopic(call.caller(), operation, topic)) {
            throw Refusal.of(Errors.TOPIC_AUTHORIZATION_FAILED, "no " + operation + " permission on topic " + topic);
        }
    }

    /** Refuses a partition that the topic does not have. */
    public static void checkPartition(long partition, TopicImage topic) {
        if (partition < 0 || partition >= topic.partitionCount()) {
            throw Refusal.of(
                    Errors.UNKNOWN_TOPIC_OR_PARTITION,
                    "topic " + topic.name() + " has no partition " + partition + ", only 0 to "
                            + (topic.partitionCount() - 1));
        }
    }
}
