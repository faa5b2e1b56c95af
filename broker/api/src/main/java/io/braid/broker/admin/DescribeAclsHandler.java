package io.braid.broker.admin;

import io.braid.broker.access.Caller;
import io.braid.broker.acl.AclFilters;
import io.braid.broker.handler.ImmediateHandler;
import io.braid.broker.handler.MetadataSource;
import java.util.List;
import java.util.concurrent.Executor;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeAclsResponse;

/**
 * Handles DescribeAcls: returns the ACLs that match a filter. Returns {@link Errors#SECURITY_DISABLED} if the node has
 * no authorizer.
 */
public record DescribeAclsHandler(MetadataSource metadata, boolean enabled, Executor executor)
        implements ImmediateHandler<DescribeAclsRequestData, DescribeAclsResponseData> {

    @Override
    public DescribeAclsResponseData respondNow(Caller caller, short version, DescribeAclsRequestData request) {
        if (!enabled) {
            return failure(version, request, Errors.SECURITY_DISABLED);
        }
        AclBindingFilter filter = AclFilters.of(request);
        if (filter.isUnknown()) {
            return failure(version, request, Errors.INVALID_REQUEST);
        }
        List<AclBinding> found =
                AclFilters.find(metadata.image().acls(), List.of(filter)).get(0);
        return new DescribeAclsResponseData().setResources(DescribeAclsResponse.aclsResources(found));
    }

    @Override
    public DescribeAclsResponseData failure(short version, DescribeAclsRequestData request, Errors error) {
        return new DescribeAclsResponseData().setErrorCode(error.code()).setErrorMessage(messageOf(error));
    }

    static String messageOf(Errors error) {
        return error == Errors.SECURITY_DISABLED ? "No Authorizer is configured." : error.message();
    }
}
