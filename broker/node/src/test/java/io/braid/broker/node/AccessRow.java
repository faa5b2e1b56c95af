package io.braid.broker.node;

import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.resource.ResourceType;

/**
 * A type of request and the permissions that it requires.
 *
 * @param rights the required permissions, all of which are needed; empty if any user may send the request
 */
record AccessRow(short api, int version, Function<Names, ApiMessage> request, List<Right> rights) {

    /** The resources that a request refers to. */
    record Names(String topic, Uuid topicId, String group, String transactionalId) {}

    /** An operation on the resource of the given type that the request refers to. */
    record Right(ResourceType type, AclOperation operation) {
        String name(Names names) {
            return switch (type) {
                case TOPIC -> names.topic();
                case GROUP -> names.group();
                case TRANSACTIONAL_ID -> names.transactionalId();
                case CLUSTER -> "kafka-cluster";
                default -> throw new IllegalStateException("no name for " + type);
            };
        }
    }

    static Right topic(AclOperation operation) {
        return new Right(ResourceType.TOPIC, operation);
    }

    static Right group(AclOperation operation) {
        return new Right(ResourceType.GROUP, operation);
    }

    static Right cluster(AclOperation operation) {
        return new Right(ResourceType.CLUSTER, operation);
    }

    static Right transaction(AclOperation operation) {
        return new Right(ResourceType.TRANSACTIONAL_ID, operation);
    }
}
