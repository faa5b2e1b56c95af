package io.braid.broker.admin;

import io.braid.broker.access.Caller;
import io.braid.broker.acl.AclFilters;
import io.braid.broker.handler.ImmediateHandler;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.PageCollector;
import io.braid.image.acl.AclGrant;
import io.braid.protocol.page.ListPageRequest;
import io.braid.protocol.page.ListPageResponse;
import io.braid.protocol.page.PageApis;
import java.util.concurrent.Executor;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeAclsResponse;

/**
 * Handles DescribeAclsPage, which is DescribeAcls with pagination, ordered by principal and resource. Each page scans
 * the resources of all principals.
 */
record AclsPageHandler(MetadataSource metadata, boolean enabled, Executor executor)
        implements ImmediateHandler<ListPageRequest, ListPageResponse> {
    static final int PAGE = 10_000;

    @Override
    public ListPageResponse respondNow(Caller caller, short version, ListPageRequest request) {
        if (!enabled) {
            return failure(version, request, Errors.SECURITY_DISABLED);
        }
        AclBindingFilter filter = AclFilters.of((DescribeAclsRequestData) request.request());
        if (filter.isUnknown()) {
            return failure(version, request, Errors.INVALID_REQUEST);
        }
        PageCollector<AclBinding> next = new PageCollector<>(request.after(), PAGE);
        metadata.image().acls().forEachGrant(grant -> {
            String prefix = keyPrefix(grant);
            if (next.mayInclude(prefix)) {
                grant.forEach(acl -> {
                    if (filter.matches(acl)) {
                        next.offer(prefix + keySuffix(acl), acl);
                    }
                });
            }
        });
        PageCollector.Page<AclBinding> page = next.page();
        return new ListPageResponse(
                PageApis.ACLS,
                new DescribeAclsResponseData().setResources(DescribeAclsResponse.aclsResources(page.entries())),
                page.next());
    }

    /**
     * Returns the prefix of the sort key. A NUL ends each string, so that strings compare before the fields that follow
     * them.
     */
    private static String keyPrefix(AclGrant grant) {
        return grant.principal()
                + '\0'
                + (char) grant.pattern().type()
                + grant.pattern().name()
                + '\0'
                + (grant.pattern().prefixed() ? 'p' : 'l');
    }

    private static String keySuffix(AclBinding acl) {
        return "" + (char) acl.entry().permissionType().code()
                + (char) acl.entry().operation().code() + acl.entry().host();
    }

    @Override
    public ListPageResponse failure(short version, ListPageRequest request, Errors error) {
        return new ListPageResponse(PageApis.ACLS, error);
    }
}
