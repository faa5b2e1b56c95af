package io.braid.broker.metrics;

import io.braid.broker.acl.AccessConfig;
import io.braid.broker.authentication.DeletedTokenOwners;
import io.braid.broker.authentication.ScramUsers;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.PeerSecurity;
import io.braid.broker.operator.Alert;
import io.braid.broker.operator.HealthIssue;
import io.braid.broker.operator.SimilarIssues;
import io.braid.image.ClusterImage;
import io.braid.image.MirrorLink;
import io.braid.image.config.ConfigResourceType;
import io.braid.image.config.DeadLetterOwner;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Reports missing protections that a node tolerates so that existing clusters keep running. Thread-safe. */
public record SecurityGaps(NodeConfig config, Supplier<ClusterImage> image, LongSupplier wallMs) {
    /** Passes on each kind of gap that this node can have, with the source of its count. */
    public void forEachKind(BiConsumer<String, LongSupplier> action) {
        long peerPorts = PeerSecurity.hasGap(config.values()) ? 1 : 0;
        action.accept("peer_ports", () -> peerPorts);
        if (config.node().isBroker()) {
            action.accept("dead_letters", () -> groupsWithoutOwner().size());
            action.accept("link_credentials", () -> unencryptedLinks().count());
            action.accept(
                    "old_passwords",
                    () -> ScramUsers.withUnverifiedPasswords(image.get()).size());
            action.accept("delegation_tokens", () -> deletedTokenOwners().size());
        }
    }

    public List<HealthIssue> issues() {
        List<HealthIssue> issues = new ArrayList<>();
        if (PeerSecurity.hasGap(config.values())) {
            issues.add(Alert.SECURITY_GAP.issue(
                    "broker " + config.node().nodeId(),
                    "the node is secured, but ports between nodes use plaintext and grant full access",
                    "enable TLS among nodes, or set cluster.allow.plaintext=true if no client can reach these ports"));
        }
        issues.addAll(SimilarIssues.first(groupsWithoutOwner().stream()
                .sorted()
                .map(
                        group -> Alert.SECURITY_GAP.issue(
                                "group " + group,
                                "the group's dead letters have no owner, so they bypass ACLs and rate quotas",
                                "finish any upgrade, then set errors.deadletterqueue.topic.name again with braid queues configure"))
                .toList()));
        issues.addAll(SimilarIssues.first(unencryptedLinks()
                .map(link -> Alert.SECURITY_GAP.issue(
                        "link " + link.name(),
                        "every node and restore point has the link's credentials in plaintext",
                        "finish any upgrade, then give new credentials with braid mirror alter"))
                .toList()));
        issues.addAll(SimilarIssues.first(deletedTokenOwners().stream()
                .map(user -> Alert.SECURITY_GAP.issue(
                        "user " + user,
                        "the user may have been deleted, but its delegation tokens are still valid",
                        "expire the tokens, or finish any upgrade, then create the user and delete it again"))
                .toList()));
        issues.addAll(SimilarIssues.first(ScramUsers.withUnverifiedPasswords(image.get()).stream()
                .sorted()
                .map(user -> Alert.SECURITY_GAP.issue(
                        "user " + user,
                        "a release up to 0.4.0 may have kept a replaced password for one of the user's two SCRAM mechanisms",
                        "finish any upgrade, then set the current password again with braid users set"))
                .toList()));
        return issues;
    }

    private Set<String> deletedTokenOwners() {
        return DeletedTokenOwners.find(config.values(), image.get(), wallMs.getAsLong());
    }

    private List<String> groupsWithoutOwner() {
        List<String> groups = new ArrayList<>();
        if (AccessConfig.of(config.values()).enabled()) {
            image.get().forEachConfig(resource -> {
                if (resource.is(ConfigResourceType.GROUP)
                        && !DeadLetterOwner.topicIn(resource.configs()).isEmpty()
                        && !resource.configs().containsKey(DeadLetterOwner.KEY)) {
                    groups.add(resource.name());
                }
            });
        }
        return groups;
    }

    private Stream<MirrorLink> unencryptedLinks() {
        return image.get().mirrorLinks().stream()
                .filter(link -> link.source().settings().hasPlaintextSecret());
    }
}
