package io.braid.broker.group.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.group.page.GroupMembersPage;
import io.braid.broker.group.page.MemberAssignment;
import io.braid.broker.group.service.GroupService;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.RespondingHandler;
import io.braid.image.ClusterImage;
import io.braid.protocol.page.GroupMembersRequest;
import io.braid.protocol.page.GroupMembersResponse;
import io.braid.protocol.page.LagSeries;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles DescribeGroupMembers: returns a group's members and its lag history on this coordinator. A member's
 * partition count omits the topics that the caller may not describe.
 */
public record GroupMembersHandler(
        GroupService groups, MetadataSource metadata, Authorizer authorizer, Executor background)
        implements RespondingHandler<GroupMembersRequest, GroupMembersResponse> {

    @Override
    public CompletableFuture<GroupMembersResponse> respond(Caller caller, short version, GroupMembersRequest request) {
        return GroupAccess.allows(authorizer, caller, AclOperation.DESCRIBE, request.group())
                ? groups.coordinator()
                        .members(request)
                        .thenApplyAsync(page -> response(caller, request, page), background)
                : CompletableFuture.completedFuture(failure(version, request, Errors.GROUP_AUTHORIZATION_FAILED));
    }

    private GroupMembersResponse response(Caller caller, GroupMembersRequest request, GroupMembersPage page) {
        ClusterImage image = metadata.image();
        Predicate<String> visible = GroupAccess.topics(authorizer.quietly(), caller, AclOperation.DESCRIBE);
        Predicate<Uuid> counted = id ->
                image.topic(id).filter(topic -> visible.test(topic.name())).isPresent();
        return new GroupMembersResponse(
                page.group(),
                page.members().stream().map(MemberAssignment::member).toList(),
                page.members().stream()
                        .map(member -> member.partitions()
                                .apply(image)
                                .ofTopics(counted)
                                .size())
                        .toList(),
                request.from() == 0 ? groups.lagHistory().of(request.group()) : LagSeries.NONE);
    }

    @Override
    public GroupMembersResponse failure(short version, GroupMembersRequest request, Errors error) {
        return new GroupMembersResponse(error);
    }
}
