package io.braid.broker.group.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.group.GroupCoordinator;
import io.braid.broker.group.LagHistory;
import io.braid.broker.handler.AnsweringHandler;
import io.braid.protocol.page.GroupMembersRequest;
import io.braid.protocol.page.GroupMembersResponse;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles DescribeGroupMembers: returns a group's members and its lag history on this coordinator, but no partitions.
 */
public final class GroupMembersHandler implements AnsweringHandler<GroupMembersRequest, GroupMembersResponse> {
    private final GroupCoordinator groups;
    private final LagHistory lags;
    private final Authorizer authorizer;

    public GroupMembersHandler(GroupCoordinator groups, LagHistory lags, Authorizer authorizer) {
        this.groups = groups;
        this.lags = lags;
        this.authorizer = authorizer;
    }

    @Override
    public CompletableFuture<GroupMembersResponse> answer(Caller caller, short version, GroupMembersRequest request) {
        return GroupAccess.allows(authorizer, caller, AclOperation.DESCRIBE, request.group())
                ? groups.members(request).thenApply(answer -> withLags(request, answer))
                : CompletableFuture.completedFuture(failure(version, request, Errors.GROUP_AUTHORIZATION_FAILED));
    }

    private GroupMembersResponse withLags(GroupMembersRequest request, GroupMembersResponse answer) {
        return answer.error() == Errors.NONE && request.from() == 0
                ? new GroupMembersResponse(answer.group(), answer.members(), lags.of(request.group()))
                : answer;
    }

    @Override
    public GroupMembersResponse failure(short version, GroupMembersRequest request, Errors error) {
        return new GroupMembersResponse(error);
    }
}
