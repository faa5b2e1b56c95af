package io.braid.broker.node.security;

import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.resource.ResourceType;

/**
 * A type of request and the permissions that it requires.
 *
 * @param permissions the required permissions, all of which are needed; empty if any user may send the request
 */
record AccessRow(short api, int version, Function<Names, ApiMessage> request, List<Permission> permissions) {

    /** The resources that a request refers to. */
    record Names(String topic, Uuid topicId, String group, String transactionalId) {}

    /** An operation on the resource of the given type that the request refers to. */
    record Permission(ResourceType type, AclOperation operation, boolean onAllTopics) {
        Permission(ResourceType type, AclOperation operation) {
            this(type, operation, false);
        }

        String name(Names names) {
            return switch (type) {
                case TOPIC -> onAllTopics ? "*" : names.topic();
                case GROUP -> names.group();
                case TRANSACTIONAL_ID -> names.transactionalId();
                case CLUSTER -> "kafka-cluster";
                default -> throw new IllegalStateException("no name for " + type);
            };
        }
    }

    static Permission topic(AclOperation operation) {
        return new Permission(ResourceType.TOPIC, operation);
    }

    static Permission allTopics(AclOperation operation) {
        return new Permission(ResourceType.TOPIC, operation, true);
    }

    static Permission group(AclOperation operation) {
        return new Permission(ResourceType.GROUP, operation);
    }

    static Permission cluster(AclOperation operation) {
        return new Permission(ResourceType.CLUSTER, operation);
    }

    static Permission transaction(AclOperation operation) {
        return new Permission(ResourceType.TRANSACTIONAL_ID, operation);
    }
}
