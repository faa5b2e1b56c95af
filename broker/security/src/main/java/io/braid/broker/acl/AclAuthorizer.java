package io.braid.broker.acl;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.config.key.MqttTopicNames;
import io.braid.image.acl.Acls;
import io.braid.image.acl.ResourceName;
import io.braid.protocol.Principal;
import io.braid.protocol.records.CommandId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Authorizes requests with the cluster's ACLs, using the semantics of Kafka's StandardAuthorizer. ACL changes take
 * effect with the next metadata image.
 */
final class AclAuthorizer implements Authorizer {

    private final Supplier<Acls> acls;
    private final Predicate<String> hasTopicWithPrefix;
    private final Set<String> superUsers;
    private final boolean allowsWithoutAcl;

    /**
     * Creates the node's authorizer.
     *
     * @param superUsers the principals that may perform all operations, such as {@code User:alice}
     * @param allowsWithoutAcl whether all users may access a resource that no ACL matches
     */
    AclAuthorizer(
            Supplier<Acls> acls,
            Predicate<String> hasTopicWithPrefix,
            Set<String> superUsers,
            boolean allowsWithoutAcl) {
        this.acls = acls;
        this.hasTopicWithPrefix = hasTopicWithPrefix;
        this.superUsers = Set.copyOf(superUsers);
        this.allowsWithoutAcl = allowsWithoutAcl;
    }

    @Override
    public boolean allows(Caller caller, AclOperation operation, ResourceType type, String name) {
        String principal = caller.principal().toString();
        if (type == ResourceType.TOPIC && MqttTopicNames.isState(name)) {
            return superUsers.contains(principal)
                    || caller.principal().equals(Principal.MQTT_NODE)
                    || allowsMqttState(caller, operation, name);
        }
        return superUsers.contains(principal)
                || (caller.principal().equals(Principal.APPENDING_NODE) && isOfCommands(type, name))
                || allows(acls.get().decide(principal, address(caller), operation, type, name));
    }

    private static boolean isOfCommands(ResourceType type, String name) {
        return type == ResourceType.TOPIC
                ? CommandId.CLAIMS_TOPIC.equals(name)
                : type == ResourceType.TRANSACTIONAL_ID && CommandId.isCommand(name);
    }

    /** These topics have the data of other topics, and wills that act for other users. No default, wildcard or prefix opens them. */
    private boolean allowsMqttState(Caller caller, AclOperation operation, String topic) {
        return operation != AclOperation.WRITE
                && acls.get()
                        .allowByName(
                                caller.principal().toString(), address(caller), operation, ResourceType.TOPIC, topic)
                && MqttTopicNames.sourceOfRetained(topic)
                        .map(source -> allowsOnTopic(caller, operation, source))
                        .orElse(true);
    }

    @Override
    public boolean allowsOnPrefix(Caller caller, AclOperation operation, ResourceType type, String prefix) {
        String principal = caller.principal().toString();
        if (type == ResourceType.TOPIC
                && !prefix.isEmpty()
                && operation != AclOperation.DESCRIBE
                && MqttTopicNames.hasState(prefix)
                && hasTopicWithPrefix.test(MqttTopicNames.STATE_PREFIX)) {
            return superUsers.contains(principal);
        }
        return superUsers.contains(principal)
                || allows(acls.get().decideOnPrefix(principal, address(caller), operation, type, prefix));
    }

    @Override
    public Optional<List<ResourceName>> allowedPatterns(Caller caller, AclOperation operation, ResourceType type) {
        String principal = caller.principal().toString();
        return allowsWithoutAcl || superUsers.contains(principal)
                ? Optional.empty()
                : acls.get().allowedPatterns(principal, address(caller), operation, type);
    }

    private boolean allows(Acls.Verdict verdict) {
        return switch (verdict) {
            case ALLOWED -> true;
            case DENIED -> false;
            case UNDECIDED -> allowsWithoutAcl;
        };
    }

    private static byte[] address(Caller caller) {
        return caller.remoteAddress().getAddress().getAddress();
    }

    @Override
    public boolean allowsOnSome(Caller caller, AclOperation operation, ResourceType type) {
        return Authorizer.super.allowsOnSome(caller, operation, type)
                || acls.get().allowSome(caller.principal().toString(), address(caller), operation, type);
    }
}
