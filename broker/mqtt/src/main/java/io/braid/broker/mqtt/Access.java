package io.braid.broker.mqtt;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.access.Identity;
import io.braid.broker.config.key.MqttKeys;
import io.braid.broker.config.key.MqttTopicNames;
import io.braid.broker.quota.HolderQuotas;
import io.braid.broker.reader.SharedReader;
import io.braid.broker.token.TokenScope;
import io.braid.image.TopicImage;
import io.braid.protocol.Principal;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.Utils;

/**
 * The names and topics that an authenticated client may use. A failed check throws a {@link Rejection}. Immutable.
 *
 * @param identity the user whose ACLs and quotas apply
 * @param owner the party to which the client's sessions belong
 * @param device the name of a device, or empty
 * @param confinement the filters outside of which a device with a certificate has no access
 * @param quota present for a device
 */
record Access(
        Identity identity,
        InetSocketAddress address,
        String owner,
        String device,
        Optional<List<TopicFilter>> confinement,
        Optional<TokenScope> scope,
        Optional<HolderQuotas.Holder> quota) {

    static final String LISTENER = MqttTopicNames.LISTENER;

    /** The client id for quotas. A common one lets the appends of all devices share batches. */
    static final String CLIENT_ID = "mqtt";

    static final String ANONYMOUS = owner("user", Principal.ANONYMOUS.name());

    static final Caller NODE = caller(Principal.MQTT_NODE, SharedReader.ANY_HOST);

    static Access ofUser(Identity user, InetSocketAddress address) {
        String owner = owner("user", user.principal().name());
        return new Access(user, address, owner, "", Optional.empty(), Optional.empty(), Optional.empty());
    }

    /** Joins parts into a text without a slash, which no other parts yield. */
    static String owner(String... parts) {
        return Stream.of(parts)
                .map(part -> part.replace("%", "%25").replace("/", "%2F").replace(":", "%3A"))
                .collect(Collectors.joining(":"));
    }

    static Caller caller(Principal user, InetSocketAddress host) {
        return new Caller(user, LISTENER, host, CLIENT_ID);
    }

    boolean isDevice() {
        return quota.isPresent();
    }

    /** Returns the party whose share of the memory the client uses. */
    Principal holder() {
        return isDevice() ? new Principal("Device", owner) : identity.principal();
    }

    Caller caller() {
        return caller(identity.principal(), address);
    }

    /** Checks the access to a topic. Returns a caller that the user's other clients share, unless an ACL requires this client's host. */
    Caller authorize(Authorizer authorizer, AclOperation operation, TopicImage topic) {
        TokenScope.Operation needed =
                operation == AclOperation.READ ? TokenScope.Operation.READ : TokenScope.Operation.WRITE;
        if ((scope.isPresent()
                        && !(scope.get().operations().contains(needed)
                                && scope.get().coversTopic(topic.name())))
                || !authorizer.allowsOnTopic(caller(), operation, topic.name())) {
            throw Reason.NOT_AUTHORIZED.because(owner + " may not " + needed + " topic " + topic.name());
        }
        Caller anywhere = caller(identity.principal(), SharedReader.ANY_HOST);
        return authorizer.quietly().allowsOnTopic(anywhere, operation, topic.name())
                ? anywhere
                : caller(identity.principal(), new InetSocketAddress(address.getAddress(), 0));
    }

    boolean coversName(String name) {
        if (confinement.isPresent()) {
            return confinement.get().stream().anyMatch(filter -> filter.matches(name));
        }
        return scope.isEmpty() || !scope.get().limitsKeys() || scope.get().namesKey(Utils.utf8(name));
    }

    void checkName(String name) {
        if (!coversName(name)) {
            throw outside(name);
        }
    }

    /** A key prefix admits {@code PREFIX/#}, although that also matches the parent, so deliveries must check {@link #coversName} too. */
    void checkFilter(TopicFilter filter) {
        boolean covered;
        if (confinement.isPresent()) {
            covered = confinement.get().stream().anyMatch(own -> own.covers(filter));
        } else if (filter.prefix().isEmpty()) {
            covered = coversName(filter.text());
        } else {
            covered = !isDevice()
                    || scope.flatMap(TokenScope::keyPrefix)
                            .filter(filter.prefix().get()::startsWith)
                            .isPresent();
        }
        if (!covered) {
            throw outside(filter.text());
        }
    }

    private Rejection outside(String text) {
        return Reason.NOT_AUTHORIZED.because("'" + text + "' is outside the names of " + owner + "; see "
                + (confinement.isPresent() ? MqttKeys.DEVICE_FILTERS.name() : "the keys of its token"));
    }

    void checkShare(Authorizer authorizer, String share, String group) {
        // Each group lasts until an operator deletes it, so a device needs a token that names it.
        if (scope.map(limits -> !limits.groups().contains(share)).orElse(isDevice())
                || !authorizer.allows(caller(), AclOperation.READ, ResourceType.GROUP, group)) {
            throw Reason.NOT_AUTHORIZED.because(owner + " may not read group " + group);
        }
    }

    /** Returns the common start of a device's names that count toward the same limit as one of them. */
    Optional<String> prefixAround(String name) {
        return confinement.isEmpty()
                ? scope.flatMap(TokenScope::keyPrefix)
                : confinement.get().stream()
                        .filter(filter -> filter.matches(name))
                        .findFirst()
                        .flatMap(TopicFilter::prefix)
                        .filter(prefix -> prefix.contains(device));
    }
}
