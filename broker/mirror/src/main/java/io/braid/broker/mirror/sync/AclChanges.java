package io.braid.broker.mirror.sync;

import io.braid.controller.Command;
import io.braid.image.ClusterImage;
import io.braid.image.MirrorLink;
import io.braid.image.TopicImage;
import io.braid.image.acl.AclGrant;
import io.braid.image.acl.Acls;
import io.braid.image.acl.ResourceName;
import io.braid.image.config.TopicScope;
import io.braid.protocol.message.ByteWriter;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Compares the ACLs that a link copies with the local ones. An ACL is claimed before it is created and released after
 * it is removed, so the next round completes an interrupted sequence. Pure; used once.
 *
 * <p>ACLs that serve promoted topics are never removed.
 */
final class AclChanges {
    private static final Map<String, String> CLAIMED = Map.of("copied", "true");
    private static final int KEY_BYTES = 18;

    private final ClusterImage image;
    private final MirrorLink link;
    private final Consumer<SyncNote> notes;
    private final Claims claims;
    private final Set<AclBinding> wanted;
    private final Set<String> claimed;
    private final Set<AclBinding> local = new LinkedHashSet<>();

    AclChanges(ClusterImage image, MirrorLink link, Set<AclBinding> source, Consumer<SyncNote> notes) {
        this.image = image;
        this.link = link;
        this.notes = notes;
        this.claims = new Claims(link.id(), "acl");
        this.claimed = claims.in(image).keySet();
        this.wanted = new LinkedHashSet<>();
        // The image stores hosts in a canonical form.
        source.forEach(acl -> new AclGrant(acl.entry().principal(), ResourceName.of(acl.pattern()), List.of())
                .with(acl.entry(), true)
                .forEach(wanted::add));
        image.acls().forEach(local::add);
    }

    /**
     * Returns the commands that create the missing ACLs, in order, with denials first.
     *
     * @param allowsWithoutAcl whether this cluster allows everyone to use a resource that has no ACL
     */
    List<Command> additions(boolean allowsWithoutAcl) {
        List<AclBinding> missing = wanted.stream()
                .filter(acl -> !local.contains(acl) && mayAdd(acl, allowsWithoutAcl))
                .sorted(Comparator.comparing(AclScope::isAllow))
                .toList();
        List<Command> commands = new ArrayList<>(Claims.commands(missing.stream()
                .map(AclChanges::key)
                .filter(key -> !claimed.contains(key))
                .map(key -> claims.set(key, CLAIMED))
                .toList()));
        Pages.of(missing, Claims.PER_COMMAND).forEach(page -> commands.add(new Command.AlterAcls(true, page)));
        return commands;
    }

    private boolean mayAdd(AclBinding acl, boolean allowsWithoutAcl) {
        TopicScope scope = AclScope.scope(acl.pattern());
        if (isOnTopics(acl) && link.promoted().contains(scope)) {
            return false;
        }
        if (isOnTopics(acl) && !scope.prefixed() && localTopic(scope).isPresent()) {
            notes.accept(AclScope.note(acl, "not copied, because it applies to a local topic", "create"));
            return false;
        }
        if (allowsWithoutAcl && closesLocalResource(acl, scope)) {
            notes.accept(AclScope.note(
                    acl,
                    "not copied, because it would lock out local clients that rely on allow.everyone.if.no.acl.found",
                    "create"));
            return false;
        }
        return true;
    }

    /** Returns whether the ACL would be the first one on the cluster, on a local topic, or on all local groups. */
    private boolean closesLocalResource(AclBinding acl, TopicScope scope) {
        if (acl.pattern().resourceType() == ResourceType.CLUSTER) {
            return hasNoAcl(ResourceType.CLUSTER, acl.pattern().name());
        }
        return (isOnTopics(acl) || scope.equals(TopicScope.ALL))
                && localTopic(scope)
                        .filter(topic -> hasNoAcl(ResourceType.TOPIC, topic.name()))
                        .isPresent();
    }

    private Optional<TopicImage> localTopic(TopicScope scope) {
        Predicate<TopicImage> isLocal = topic -> topic.storesUserRecords() && !link.created(topic);
        return scope.prefixed()
                ? image.firstTopicWithShape(scope.name(), isLocal)
                : image.topic(scope.name()).filter(isLocal);
    }

    private boolean hasNoAcl(ResourceType type, String name) {
        return image.acls().decide(Acls.WILDCARD_PRINCIPAL, new byte[4], AclOperation.DESCRIBE, type, name)
                == Acls.Verdict.UNDECIDED;
    }

    /**
     * Returns the commands that remove the link's ACLs that the source no longer has, in order, with denials last.
     * Applications on promoted topics keep their ACLs, so that cleaning up the source does not stop them.
     */
    List<Command> removals() {
        Set<String> moved = local.stream()
                .filter(acl -> AclScope.isAllow(acl) && isOnPromotedTopics(acl))
                .map(acl -> acl.entry().principal())
                .collect(Collectors.toSet());
        Set<String> released = new TreeSet<>(claimed);
        wanted.forEach(acl -> released.remove(key(acl)));
        List<AclBinding> removed = new ArrayList<>();
        for (AclBinding acl : local) {
            if (released.isEmpty() || wanted.contains(acl) || !released.contains(key(acl))) {
                continue;
            }
            if (isOnTopics(acl)
                    ? isOnPromotedTopics(acl)
                    : AclScope.isAmong(acl.entry().principal(), moved)) {
                released.remove(key(acl));
                notes.accept(AclScope.note(
                        acl, "was removed at the source, but stays here because it serves promoted topics", "delete"));
            } else {
                removed.add(acl);
            }
        }
        removed.sort(Comparator.comparing(acl -> !AclScope.isAllow(acl)));
        List<Command> commands = new ArrayList<>();
        Pages.of(removed, Claims.PER_COMMAND).forEach(page -> commands.add(new Command.AlterAcls(false, page)));
        commands.addAll(Claims.commands(
                released.stream().map(key -> claims.set(key, Map.of())).toList()));
        return commands;
    }

    private static boolean isOnTopics(AclBinding acl) {
        return acl.pattern().resourceType() == ResourceType.TOPIC;
    }

    private boolean isOnPromotedTopics(AclBinding acl) {
        TopicScope scope = AclScope.scope(acl.pattern());
        return isOnTopics(acl)
                && (link.promoted().contains(scope)
                        || (scope.prefixed()
                                && link.promoted().scopes().stream().anyMatch(scope::contains)));
    }

    /** Returns the key of an ACL's claim: a digest, so that its size is fixed. It is persisted. */
    static String key(AclBinding acl) {
        ByteWriter out = new ByteWriter();
        out.writeByte(acl.pattern().resourceType().code());
        out.writeByte(acl.pattern().patternType().code());
        out.writeString(acl.pattern().name());
        out.writeString(acl.entry().principal());
        out.writeString(acl.entry().host());
        out.writeByte(acl.entry().operation().code());
        out.writeByte(acl.entry().permissionType().code());
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(out.toByteArray());
            return Base64.getUrlEncoder().encodeToString(Arrays.copyOf(digest, KEY_BYTES));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }
}
