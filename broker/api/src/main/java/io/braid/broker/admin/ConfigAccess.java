package io.braid.broker.admin;

import static io.braid.broker.topic.Rejections.error;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.config.RuleName;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.resource.ResourceType;

/** Authorizes reading and changing the configs of a resource. */
final class ConfigAccess {

    private ConfigAccess() {}

    /**
     * Returns the authorization error, or empty if the caller is allowed.
     *
     * @param operation {@link AclOperation#DESCRIBE_CONFIGS} or {@link AclOperation#ALTER_CONFIGS}
     */
    static Optional<ApiError> denied(
            Authorizer authorizer, Caller caller, AclOperation operation, ConfigResource resource) {
        return switch (resource.type()) {
            case TOPIC ->
                unless(
                        RuleName.prefix(resource)
                                .map(prefix -> authorizer.allowsOnPrefix(caller, operation, ResourceType.TOPIC, prefix))
                                .orElseGet(() -> authorizer.allowsOnTopic(caller, operation, resource.name())),
                        Errors.TOPIC_AUTHORIZATION_FAILED);
            case GROUP ->
                unless(
                        authorizer.allows(caller, operation, ResourceType.GROUP, resource.name()),
                        Errors.GROUP_AUTHORIZATION_FAILED);
            default -> unless(authorizer.allowsOnCluster(caller, operation), Errors.CLUSTER_AUTHORIZATION_FAILED);
        };
    }

    /** Authorizes the choice of a dead-letter topic, which the broker later creates and writes to on the caller's behalf. */
    static Optional<ApiError> deniedDeadLetters(Authorizer authorizer, Caller caller, String topic, boolean exists) {
        if (!authorizer.allowsOnTopic(caller, AclOperation.WRITE, topic)) {
            return error(
                    Errors.TOPIC_AUTHORIZATION_FAILED,
                    "Sending dead letters to " + topic + " requires WRITE permission on that topic.");
        }
        return exists || authorizer.allowsCreation(caller, topic)
                ? Optional.empty()
                : error(
                        Errors.TOPIC_AUTHORIZATION_FAILED,
                        "The dead-letter topic " + topic + " does not exist, so naming it requires CREATE permission.");
    }

    private static Optional<ApiError> unless(boolean allowed, Errors error) {
        return allowed ? Optional.empty() : Optional.of(new ApiError(error, error.message()));
    }
}
