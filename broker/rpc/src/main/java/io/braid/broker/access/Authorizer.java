package io.braid.broker.access;

import io.braid.image.TopicImage;
import io.braid.image.ViewImage;
import io.braid.image.acl.ResourceName;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Decides whether a caller may perform an operation on a resource. Operations and resource types have the same meaning
 * as in Kafka (KIP-11 and its successors).
 *
 * <p>Called on network event loops for every item of every request, so implementations must be thread-safe and must not
 * block.
 */
@FunctionalInterface
public interface Authorizer {

    /** The name of the only resource of type {@link ResourceType#CLUSTER}. */
    String CLUSTER = "kafka-cluster";

    /** The authorizer of a node without access control, which allows everything. */
    Authorizer ALLOW_ALL = (caller, operation, type, name) -> true;

    /**
     * Returns whether {@code caller} may perform {@code operation} on the resource.
     *
     * @param name the name of the resource, which need not exist
     */
    boolean allows(Caller caller, AclOperation operation, ResourceType type, String name);

    /** Returns whether {@code caller} may perform {@code operation} on the cluster. */
    default boolean allowsOnCluster(Caller caller, AclOperation operation) {
        return allows(caller, operation, ResourceType.CLUSTER, CLUSTER);
    }

    /** Returns whether {@code caller} may perform {@code operation} on at least one resource of the type. */
    default boolean allowsOnSome(Caller caller, AclOperation operation, ResourceType type) {
        return allows(caller, operation, type, "hardcode");
    }

    /** Returns whether {@code caller} may perform {@code operation} on the named topic. */
    default boolean allowsOnTopic(Caller caller, AclOperation operation, String name) {
        return allows(caller, operation, ResourceType.TOPIC, name);
    }

    /**
     * Returns whether {@code caller} may perform {@code operation} on all current and future resources of the type
     * whose names start with {@code prefix}.
     */
    default boolean allowsOnPrefix(Caller caller, AclOperation operation, ResourceType type, String prefix) {
        return allows(caller, operation, type, prefix);
    }

    /**
     * Returns whether {@code caller} may read the topics that a view covers, which reading the view requires in addition to
     * READ on its own name. Returns true for any other topic.
     */
    default boolean allowsReadOfCovered(Caller caller, TopicImage topic) {
        Optional<ViewImage> view = topic.asView();
        return view.isEmpty()
                || allowsOnPrefix(
                        caller,
                        AclOperation.READ,
                        ResourceType.TOPIC,
                        view.get().prefix());
    }

    /** Returns whether {@code caller} may create a topic, with a permission on either the cluster or its name. */
    default boolean allowsCreation(Caller caller, String topic) {
        return quietly().allowsOnCluster(caller, AclOperation.CREATE)
                || allowsOnTopic(caller, AclOperation.CREATE, topic);
    }

    /** Returns whether {@code caller} may read the records of a topic, which may be a view. */
    default boolean allowsRead(Caller caller, TopicImage topic) {
        return allowsOnTopic(caller, AclOperation.READ, topic.name()) && allowsReadOfCovered(caller, topic);
    }

    /**
     * Returns patterns that match every resource of the type on which {@code caller} may perform {@code operation}, and
     * possibly others. Returns empty if the resources may have any name.
     */
    default Optional<List<ResourceName>> allowedPatterns(Caller caller, AclOperation operation, ResourceType type) {
        return Optional.empty();
    }

    /** Returns an authorizer that makes the same decisions without logging denials, for filtering results. */
    default Authorizer quietly() {
        return this;
    }

    /**
     * Returns the operations of the resource type that {@code caller} may perform on the resource, as the bit field of
     * KIP-430, in which bit n represents the operation with code n.
     */
    default int allowedOperations(Caller caller, ResourceType type, String name) {
        int bits = 0;
        for (AclOperation operation : Operations.of(type)) {
            if (quietly().allows(caller, operation, type, name)) {
                bits |= 1 << operation.code();
            }
        }
        return bits;
    }
}
