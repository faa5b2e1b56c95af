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

/** What speaks against a topic to be created because it is a view. Thread-safe. */
final class NewViewCheck {
    private final Authorizer authorizer;

    NewViewCheck(Authorizer authorizer) {
        this.authorizer = authorizer;
    }

    static boolean isView(CreatableTopic topic) {
        return topic.configs().find(TopicImage.VIEW_OF) != null;
    }

    /** Why it cannot be; empty for what is no view, too. The topic's settings are valid. */
    Optional<ApiError> refusal(Caller caller, CreatableTopic topic) {
        if (!isView(topic)) {
            return Optional.empty();
        }
        String prefix = topic.configs().find(TopicImage.VIEW_OF).value();
        if (!authorizer.allowsOnPrefix(caller, AclOperation.READ, ResourceType.TOPIC, prefix)) {
            return Optional.of(new ApiError(
                    Errors.TOPIC_AUTHORIZATION_FAILED,
                    "A view of '" + prefix + "' takes the right to read all topics that begin so."));
        }
        if (!topic.assignments().isEmpty() || topic.numPartitions() > 1) {
            return Optional.of(new ApiError(
                    Errors.INVALID_PARTITIONS,
                    "A view has a partition for each shard of what it shows: leave their number and places out."));
        }
        return Optional.empty();
    }
}
