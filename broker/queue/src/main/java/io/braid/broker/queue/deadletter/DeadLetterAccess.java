package io.braid.broker.queue.deadletter;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.config.key.QueueKeys;
import io.braid.broker.quota.DelegatedWrites;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.config.ConfigResourceType;
import io.braid.image.config.DeadLetterOwner;
import io.braid.protocol.Principal;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Applies the current permissions and quotas of a group's {@link DeadLetterOwner}. A group without an owner is not
 * restricted. Thread-safe.
 *
 * @param hasAcls whether the broker enforces ACLs
 */
public record DeadLetterAccess(
        Supplier<ClusterImage> metadata, boolean hasAcls, Authorizer authorizer, DelegatedWrites quotas) {
    static final String CLIENT_ID = "dead-letters";

    /** Returns the reason why a group cannot start a new batch for a topic, which need not exist. */
    Optional<ApiException> checkTopic(String group, String topic) {
        ClusterImage image = metadata.get();
        return owner(image, group).flatMap(owner -> {
            boolean needsCreate =
                    image.topic(topic).isEmpty() && !authorizer.quietly().allowsOnCluster(owner, AclOperation.CREATE);
            return require(owner, AclOperation.WRITE, topic)
                    .or(() -> needsCreate ? require(owner, AclOperation.CREATE, topic) : Optional.empty())
                    .or(() -> quotas.exceeded(owner, image, topic)
                            .map(quota -> Errors.THROTTLING_QUOTA_EXCEEDED.exception("they exceed the " + quota + " of "
                                    + owner.principal() + " or of the topic's prefix; wait, or raise the quota")));
        });
    }

    /** Returns whether a batch is for a topic that the group no longer names, and that its owner therefore has not chosen. */
    boolean isAbandoned(String group, String topic) {
        return hasAcls
                && !DeadLetterOwner.topicIn(metadata.get().config(ConfigResourceType.GROUP, group))
                        .equals(topic);
    }

    /** Returns the reason why a group cannot send a batch, which may contain the records of the topic {@code copied}. */
    Optional<ApiException> checkBatch(String group, String topic, Optional<TopicImage> copied) {
        return owner(metadata.get(), group)
                .flatMap(owner -> require(owner, AclOperation.WRITE, topic)
                        .or(() -> copied.filter(source -> !authorizer.allowsRead(owner, source))
                                .map(source -> denied(owner, AclOperation.READ, source.name()))));
    }

    Principal user(String group) {
        return owner(metadata.get(), group).map(Caller::principal).orElse(Principal.ANONYMOUS);
    }

    void onCreated(String group, TopicImage topic) {
        owner(metadata.get(), group).ifPresent(owner -> quotas.onCreated(owner, topic.partitionCount()));
    }

    void onWritten(String group, String topic, int bytes) {
        ClusterImage image = metadata.get();
        owner(image, group).ifPresent(owner -> quotas.onWritten(owner, image, topic, bytes));
    }

    private static Optional<Caller> owner(ClusterImage image, String group) {
        return DeadLetterOwner.in(image.config(ConfigResourceType.GROUP, group))
                .map(owner -> new Caller(owner.user(), "", new InetSocketAddress(address(owner), 0), CLIENT_ID));
    }

    private static InetAddress address(DeadLetterOwner owner) {
        try {
            return InetAddress.getByAddress(HexFormat.of().parseHex(owner.hexAddress()));
        } catch (UnknownHostException e) {
            throw new IllegalStateException("the stored " + DeadLetterOwner.KEY + " has an invalid address", e);
        }
    }

    private Optional<ApiException> require(Caller owner, AclOperation operation, String topic) {
        return authorizer.allowsOnTopic(owner, operation, topic)
                ? Optional.empty()
                : Optional.of(denied(owner, operation, topic));
    }

    private static ApiException denied(Caller owner, AclOperation operation, String topic) {
        return Errors.TOPIC_AUTHORIZATION_FAILED.exception(
                "their owner " + owner.principal() + " lacks " + operation + " permission on " + topic
                        + "; grant it, or set " + QueueKeys.DEAD_LETTER_TOPIC.name() + " again as a user who has it");
    }
}
