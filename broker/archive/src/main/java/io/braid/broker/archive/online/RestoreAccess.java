package io.braid.broker.archive.online;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.image.config.RestoreSpec;
import io.braid.image.config.TopicScope;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/** Checks the caller's permissions for the topics and groups that a restore reads and writes. */
record RestoreAccess(Authorizer authorizer, Caller caller) {

    void requireStart(RestoreSpec spec) {
        require(AclOperation.READ, spec.scope());
        require(AclOperation.WRITE, spec.targetScope());
        if (spec.inPlace()) {
            require(AclOperation.ALTER_CONFIGS, spec.scope());
        } else if (!authorizer.quietly().allowsOnCluster(caller, AclOperation.CREATE)) {
            require(AclOperation.CREATE, spec.targetScope());
        }
        if (spec.onConflict() == RestoreSpec.OnConflict.REPLACE) {
            require(AclOperation.DELETE, spec.targetScope());
        }
        if ((spec.groups() || spec.inPlace())
                && !authorizer.allowsOnPrefix(caller, AclOperation.READ, ResourceType.GROUP, "")) {
            throw Errors.GROUP_AUTHORIZATION_FAILED.exception("restoring offsets requires READ on all groups");
        }
    }

    void require(AclOperation operation, TopicScope scope) {
        boolean allowed = scope.prefixed()
                ? authorizer.allowsOnPrefix(caller, operation, ResourceType.TOPIC, scope.name())
                : authorizer.allowsOnTopic(caller, operation, scope.name());
        if (!allowed) {
            throw Errors.TOPIC_AUTHORIZATION_FAILED.exception(
                    "the request requires " + operation + " on " + scope.describe());
        }
    }
}
