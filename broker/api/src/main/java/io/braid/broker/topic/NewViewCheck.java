package io.braid.broker.topic;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.image.TopicImage;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.resource.ResourceType;

/** The additional validation for a new topic that is a view. Thread-safe. */
final class NewViewCheck {
    private final Authorizer authorizer;

    NewViewCheck(Authorizer authorizer) {
        this.authorizer = authorizer;
    }

    static boolean isView(CreatableTopic topic) {
        return topic.configs().find(TopicImage.VIEW_OF) != null;
    }

    /** Returns why the view cannot be created, or empty if it is valid or not a view. Its configs must be valid. */
    Optional<ApiError> validate(Caller caller, CreatableTopic topic) {
        if (!isView(topic)) {
            return Optional.empty();
        }
        String prefix = topic.configs().find(TopicImage.VIEW_OF).value();
        if (!authorizer.allowsOnPrefix(caller, AclOperation.READ, ResourceType.TOPIC, prefix)) {
            return Optional.of(new ApiError(
                    Errors.TOPIC_AUTHORIZATION_FAILED,
                    "Creating a view of '" + prefix + "' requires READ permission on all topics with that prefix."));
        }
        if (!topic.assignments().isEmpty() || topic.numPartitions() > 1) {
            return Optional.of(new ApiError(
                    Errors.INVALID_PARTITIONS,
                    "A view has one partition for each shard of its source topics; omit the partition count and"
                            + " the replica assignment."));
        }
        return Optional.empty();
    }
}
