package io.braid.broker.group.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.group.GroupCoordinator;
import io.braid.broker.group.share.ShareGroups;
import io.braid.broker.handler.ChargingHandler;
import io.braid.broker.handler.ResponseMemory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/** Handles ShareGroupDescribe (KIP-932). */
public final class ShareGroupDescribeHandler
        implements ChargingHandler<ShareGroupDescribeRequestData, ShareGroupDescribeResponseData> {
    private final GroupCoordinator groups;
    private final Authorizer authorizer;

    ShareGroupDescribeHandler(GroupCoordinator groups, Authorizer authorizer) {
        this.groups = groups;
        this.authorizer = authorizer;
    }

    @Override
    public CompletableFuture<ShareGroupDescribeResponseData> respond(
            Caller caller, short version, ShareGroupDescribeRequestData request, ResponseMemory memory) {
        return GroupFanOut.describe(
                        request.groupIds(),
                        groupId -> groupId,
                        groupId -> GroupAccess.allows(authorizer, caller, AclOperation.DESCRIBE, groupId)
                                ? groups.decide(groupId, context -> ShareGroups.describe(context, groupId))
                                        .thenApply(group -> visible(caller, group))
                                : CompletableFuture.completedFuture(failed(groupId, Errors.GROUP_AUTHORIZATION_FAILED)),
                        ShareGroupDescribeHandler::failed,
                        memory,
                        version)
                .thenApply(responses -> {
                    if (request.includeAuthorizedOperations()) {
                        responses.forEach(group -> addOperations(caller, group));
                    }
                    return new ShareGroupDescribeResponseData().setGroups(responses);
                });
    }

    @Override
    public ShareGroupDescribeResponseData failure(short version, ShareGroupDescribeRequestData request, Errors error) {
        List<DescribedGroup> rows = request.groupIds().stream()
                .map(groupId -> failed(groupId, error))
                .toList();
        return new ShareGroupDescribeResponseData().setGroups(rows);
    }

    /**
     * Returns the group, or only its id and an error if its assignment includes a topic that the caller may not
     * describe, as Kafka does.
     */
    private DescribedGroup visible(Caller caller, DescribedGroup group) {
        Predicate<String> topics = GroupAccess.topics(authorizer, caller, AclOperation.DESCRIBE);
        boolean all = group.members().stream()
                .flatMap(member -> member.assignment().topicPartitions().stream())
                .map(topic -> topic.topicName())
                .distinct()
                .allMatch(topics);
        return all ? group : failed(group.groupId(), Errors.TOPIC_AUTHORIZATION_FAILED);
    }

    private void addOperations(Caller caller, DescribedGroup group) {
        if (group.errorCode() == Errors.NONE.code()) {
            group.setAuthorizedOperations(authorizer.allowedOperations(caller, ResourceType.GROUP, group.groupId()));
        }
    }

    private static DescribedGroup failed(String groupId, Errors error) {
        return new DescribedGroup()
                .setGroupId(groupId)
                .setErrorCode(error.code())
                .setErrorMessage(error.message());
    }
}
