package io.braid.cli.acls;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options that filter ACLs. An ACL must match all of them. */
final class AclSelection {
    /** A broker scans all ACLs for each filter, so a search for more resources requests all of them at once. */
    private static final int MAX_SEARCHED_RESOURCES = 16;

    @Parameters(
            arity = "0..1",
            paramLabel = "PRINCIPAL",
            description = "Only ACLs of this principal: a user name or TYPE:NAME.")
    private String principal;

    @Mixin
    private AclOperations rights = new AclOperations();

    @Mixin
    private AclResources resources = new AclResources();

    @Option(names = "--host", paramLabel = "ADDRESS", description = "Only ACLs for this host.")
    private String host;

    /** Returns one filter for each combination of selected resource and operation. */
    List<AclBindingFilter> filters() {
        return filters(resources.patterns());
    }

    /** Returns a few filters that match at least the selected ACLs. Test their results with {@link #ofResources}. */
    List<AclBindingFilter> searches() {
        List<ResourcePattern> selected = resources.patterns();
        return filters(selected.size() > MAX_SEARCHED_RESOURCES ? List.of() : selected);
    }

    Predicate<AclBinding> ofResources() {
        Set<ResourcePattern> selected = new HashSet<>(resources.patterns());
        return acl -> selected.isEmpty() || selected.contains(acl.pattern());
    }

    private List<AclBindingFilter> filters(List<ResourcePattern> selected) {
        String principalName = principal == null ? null : AclOperations.principal(principal);
        List<ResourcePatternFilter> patterns = new ArrayList<>();
        selected.forEach(pattern -> patterns.add(pattern.toFilter()));
        if (patterns.isEmpty()) {
            patterns.add(ResourcePatternFilter.ANY);
        }
        List<AccessControlEntryFilter> entries = new ArrayList<>();
        for (AccessControlEntry entry : rights.entries("User:*", "*")) {
            entries.add(new AccessControlEntryFilter(principalName, host, entry.operation(), entry.permissionType()));
        }
        if (entries.isEmpty()) {
            entries.add(new AccessControlEntryFilter(
                    principalName,
                    host,
                    AccessControlEntryFilter.ANY.operation(),
                    AccessControlEntryFilter.ANY.permissionType()));
        }
        List<AclBindingFilter> filters = new ArrayList<>();
        patterns.forEach(pattern -> entries.forEach(entry -> filters.add(new AclBindingFilter(pattern, entry))));
        return filters;
    }

    /** Returns the matching ACLs. */
    Set<AclBinding> find(Admin admin) throws InterruptedException, ExecutionException {
        Set<AclBinding> found = new LinkedHashSet<>();
        for (AclBindingFilter filter : searches()) {
            found.addAll(admin.describeAcls(filter).values().get());
        }
        found.removeIf(ofResources().negate());
        return found;
    }

    boolean isEverything() {
        return filters().equals(List.of(AclBindingFilter.ANY));
    }
}
