package io.braid.broker.acl;

import io.braid.image.acl.Acls;
import io.braid.image.acl.ResourceName;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Finds the ACLs that match filters. A filter with an exact principal and pattern takes constant time, regardless of
 * the number of ACLs.
 */
public final class AclFilters {

    private AclFilters() {}

    public static AclBindingFilter of(DescribeAclsRequestData request) {
        return of(
                request.resourceTypeFilter(),
                request.resourceNameFilter(),
                request.patternTypeFilter(),
                request.principalFilter(),
                request.hostFilter(),
                request.operation(),
                request.permissionType());
    }

    /** Creates a filter from request fields, which are Kafka's codes and strings where null matches any value. */
    public static AclBindingFilter of(
            byte type, String name, byte patternType, String principal, String host, byte operation, byte permission) {
        return new AclBindingFilter(
                new ResourcePatternFilter(ResourceType.fromCode(type), name, PatternType.fromCode(patternType)),
                new AccessControlEntryFilter(
                        principal, host, AclOperation.fromCode(operation), AclPermissionType.fromCode(permission)));
    }

    /** Returns the matching ACLs of each filter, in filter order. Scans all ACLs at most once. */
    public static List<List<AclBinding>> find(Acls acls, List<AclBindingFilter> filters) {
        return find(acls, filters, acl -> {});
    }

    /**
     * Returns the matching ACLs of each filter, and calls {@code onMatch} before it adds a match. An exception from the
     * callback ends the search.
     */
    public static List<List<AclBinding>> find(Acls acls, List<AclBindingFilter> filters, Consumer<AclBinding> onMatch) {
        List<List<AclBinding>> found = new ArrayList<>();
        List<Consumer<AclBinding>> searching = new ArrayList<>();
        for (AclBindingFilter filter : filters) {
            List<AclBinding> matching = new ArrayList<>();
            found.add(matching);
            Consumer<AclBinding> take = acl -> {
                if (filter.matches(acl)) {
                    onMatch.accept(acl);
                    matching.add(acl);
                }
            };
            if (isExactGrant(filter)) {
                ResourcePatternFilter of = filter.patternFilter();
                ResourcePattern pattern = new ResourcePattern(of.resourceType(), of.name(), of.patternType());
                acls.grant(filter.entryFilter().principal(), ResourceName.of(pattern))
                        .forEach(take);
            } else {
                searching.add(take);
            }
        }
        if (!searching.isEmpty()) {
            acls.forEach(acl -> searching.forEach(take -> take.accept(acl)));
        }
        return found;
    }

    private static boolean isExactGrant(AclBindingFilter filter) {
        ResourcePatternFilter of = filter.patternFilter();
        return filter.entryFilter().principal() != null
                && of.name() != null
                && of.resourceType() != ResourceType.ANY
                && (of.patternType() == PatternType.LITERAL || of.patternType() == PatternType.PREFIXED);
    }
}
