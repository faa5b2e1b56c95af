package io.braid.broker.mirror.sync;

import io.braid.broker.admin.CreateAclsHandler;
import io.braid.broker.mirror.sync.SyncNote.Kind;
import io.braid.image.acl.Acls;
import io.braid.image.config.TopicScope;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Selects the source's ACLs that a link copies. A link without prefixes copies them as they are. A link with prefixes
 * narrows topic ACLs to its prefixes, so that they never reach other topics here, and copies the other ACLs of the
 * principals that use its topics. No link copies an ACL that decides who administers this cluster. Immutable.
 */
public final class AclScope {
    private static final Set<AclOperation> ALLOWED_ON_CLUSTER =
            EnumSet.of(AclOperation.IDEMPOTENT_WRITE, AclOperation.DESCRIBE, AclOperation.DESCRIBE_CONFIGS);
    private static final Set<AclOperation> DENIED_ON_CLUSTER =
            EnumSet.of(AclOperation.IDEMPOTENT_WRITE, AclOperation.CREATE);

    private final List<String> prefixes;
    private final Set<AclBinding> acls = new LinkedHashSet<>();
    private final Set<String> principals = new HashSet<>();

    /**
     * Applies the rules.
     *
     * @param prefixes the link's prefixes, or none for all topics
     * @param notes receives the ACLs that concern the link's topics or principals but are not copied
     */
    public AclScope(Collection<AclBinding> source, List<String> prefixes, Consumer<SyncNote> notes) {
        this.prefixes = prefixes;
        List<AclBinding> selected = new ArrayList<>();
        for (AclBinding acl : source) {
            if (acl.pattern().resourceType() == ResourceType.TOPIC) {
                for (ResourcePattern pattern : narrow(acl.pattern())) {
                    selected.add(new AclBinding(pattern, acl.entry()));
                    if (isAllow(acl)) {
                        principals.add(acl.entry().principal());
                    }
                }
            }
        }
        source.stream()
                .filter(acl -> acl.pattern().resourceType() != ResourceType.TOPIC)
                .filter(acl -> includes(acl.entry().principal()))
                .forEach(selected::add);
        for (AclBinding acl : selected) {
            String invalid = CreateAclsHandler.validate(CreateAclsRequest.aclCreation(acl));
            if (!invalid.isEmpty()) {
                notes.accept(new SyncNote(Kind.ACL, describe(acl), "not copied: " + invalid, ""));
            } else if (administers(acl)) {
                notes.accept(note(acl, "not copied, because it decides who administers this cluster", "create"));
            } else {
                acls.add(acl);
            }
        }
    }

    /** Returns the ACLs that the link copies. */
    public Set<AclBinding> acls() {
        return Collections.unmodifiableSet(acls);
    }

    /** Returns whether a principal, such as {@code User:app}, may use some of the link's topics. */
    public boolean includes(String principal) {
        return prefixes.isEmpty() || isAmong(principal, principals);
    }

    /** Returns whether a principal has a user in common with any of the others. */
    static boolean isAmong(String principal, Set<String> principals) {
        return principals.contains(principal)
                || principals.contains(Acls.WILDCARD_PRINCIPAL)
                || (principal.equals(Acls.WILDCARD_PRINCIPAL) && !principals.isEmpty());
    }

    private List<ResourcePattern> narrow(ResourcePattern pattern) {
        TopicScope scope = scope(pattern);
        if (prefixes.isEmpty() || prefixes.stream().anyMatch(scope.name()::startsWith)) {
            return List.of(pattern);
        }
        return prefixes.stream()
                .filter(prefix -> scope.contains(TopicScope.prefix(prefix)))
                .map(prefix -> new ResourcePattern(ResourceType.TOPIC, prefix, PatternType.PREFIXED))
                .toList();
    }

    private boolean administers(AclBinding acl) {
        AclOperation operation = acl.entry().operation();
        return switch (acl.pattern().resourceType()) {
            case CLUSTER ->
                isAllow(acl)
                        ? !ALLOWED_ON_CLUSTER.contains(operation)
                                && !(operation == AclOperation.CREATE && prefixes.isEmpty())
                        : !DENIED_ON_CLUSTER.contains(operation);
            case USER -> isAllow(acl); // a delegation token for another user carries that user's permissions
            default -> false;
        };
    }

    static boolean isAllow(AclBinding acl) {
        return acl.entry().permissionType() == AclPermissionType.ALLOW;
    }

    /** Returns the names that a pattern matches. */
    static TopicScope scope(ResourcePattern pattern) {
        if (pattern.patternType() == PatternType.PREFIXED) {
            return TopicScope.prefix(pattern.name());
        }
        return pattern.name().equals(ResourcePattern.WILDCARD_RESOURCE)
                ? TopicScope.ALL
                : TopicScope.topic(pattern.name());
    }

    /**
     * Returns a note with the command for an ACL.
     *
     * @param verb "create" or "delete"
     */
    static SyncNote note(AclBinding acl, String message, String verb) {
        ResourceType type = acl.pattern().resourceType();
        List<String> options = new ArrayList<>(List.of(
                "--" + word(acl.entry().permissionType()) + "="
                        + word(acl.entry().operation()),
                type == ResourceType.CLUSTER ? "--cluster" : "--" + word(type) + "=" + name(acl)));
        if (!acl.entry().host().equals("*") || verb.equals("delete")) {
            options.add("--host=" + acl.entry().host());
        }
        String command = ShellWords.braid("acls " + verb, acl.entry().principal(), options);
        if (type == ResourceType.USER || type == ResourceType.DELEGATION_TOKEN) {
            command = kafkaCommand(acl, verb);
        }
        return new SyncNote(Kind.ACL, describe(acl), message, command);
    }

    /** Returns the command for a resource type that {@code braid acls} does not have. */
    private static String kafkaCommand(AclBinding acl, String verb) {
        String permission = "--" + word(acl.entry().permissionType());
        return "kafka-acls.sh --bootstrap-server \"$BRAID_BOOTSTRAP\" "
                + ShellWords.join(List.of(
                        verb.equals("create") ? "--add" : "--remove",
                        permission + "-principal=" + acl.entry().principal(),
                        permission + "-host=" + acl.entry().host(),
                        "--operation=" + acl.entry().operation().name().replace("_", ""),
                        "--resource-pattern-type=" + word(acl.pattern().patternType()),
                        (acl.pattern().resourceType() == ResourceType.USER
                                        ? "--user-principal="
                                        : "--delegation-token=")
                                + acl.pattern().name()));
    }

    private static String describe(AclBinding acl) {
        String host = acl.entry().host();
        return acl.entry().principal() + " " + word(acl.entry().permissionType()) + " "
                + word(acl.entry().operation()) + " " + word(acl.pattern().resourceType()) + " " + name(acl)
                + (host.equals("*") ? "" : " from " + host);
    }

    private static String name(AclBinding acl) {
        return acl.pattern().name() + (acl.pattern().patternType() == PatternType.PREFIXED ? "*" : "");
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
