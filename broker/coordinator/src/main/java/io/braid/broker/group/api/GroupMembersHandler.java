package io.braid.broker.group.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.group.GroupCoordinator;
import io.braid.broker.group.LagHistory;
import io.braid.broker.handler.RespondingHandler;
import io.braid.protocol.page.GroupMembersRequest;
import io.braid.protocol.page.GroupMembersResponse;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles DescribeGroupMembers: returns a group's members and its lag history on this coordinator, but no partitions.
 */
public final class GroupMembersHandler implements RespondingHandler<GroupMembersRequest, GroupMembersResponse> {
    private final GroupCoordinator groups;
    private final LagHistory lags;
    private final Authorizer authorizer;

    public GroupMembersHandler(GroupCoordinator groups, LagHistory lags, Authorizer authorizer) {
        this.groups = groups;
        this.lags = lags;
        this.authorizer = authorizer;
    }

    @Override
    public CompletableFuture<GroupMembersResponse> respond(Caller caller, short version, GroupMembersRequest request) {
        return GroupAccess.allows(authorizer, caller, AclOperation.DESCRIBE, request.group())
                ? groups.members(request).thenApply(response -> withLags(request, response))
                : CompletableFuture.completedFuture(failure(version, request, Errors.GROUP_AUTHORIZATION_FAILED));
    }

    private GroupMembersResponse withLags(GroupMembersRequest request, GroupMembersResponse response) {
        return response.error() == Errors.NONE && request.from() == 0
                ? new GroupMembersResponse(response.group(), response.members(), lags.of(request.group()))
                : response;
    }

    @Override
    public GroupMembersResponse failure(short version, GroupMembersRequest request, Errors error) {
        return new GroupMembersResponse(error);
    }
}
