package io.braid.broker.group.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.group.GroupCoordinator;
import io.braid.broker.handler.ChargingHandler;
import io.braid.broker.handler.ResponseMemory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.TopicPartitions;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/** Handles ConsumerGroupDescribe (KIP-848). */
public final class ConsumerGroupDescribeHandler
        implements ChargingHandler<ConsumerGroupDescribeRequestData, ConsumerGroupDescribeResponseData> {
    private final GroupCoordinator groups;
    private final Authorizer authorizer;

    public ConsumerGroupDescribeHandler(GroupCoordinator groups, Authorizer authorizer) {
        this.groups = groups;
        this.authorizer = authorizer;
    }

    @Override
    public CompletableFuture<ConsumerGroupDescribeResponseData> respond(
            Caller caller, short version, ConsumerGroupDescribeRequestData request, ResponseMemory memory) {
        return GroupFanOut.describe(
                        request.groupIds(),
                        groupId -> groupId,
                        groupId -> GroupAccess.allows(authorizer, caller, AclOperation.DESCRIBE, groupId)
                                ? groups.describeConsumerGroup(groupId).thenApply(group -> visible(caller, group))
                                : CompletableFuture.completedFuture(failed(groupId, Errors.GROUP_AUTHORIZATION_FAILED)),
                        ConsumerGroupDescribeHandler::failed,
                        memory,
                        version)
                .thenApply(responses -> {
                    if (request.includeAuthorizedOperations()) {
                        responses.forEach(group -> addOperations(caller, group));
                    }
                    return new ConsumerGroupDescribeResponseData().setGroups(responses);
                });
    }

    @Override
    public ConsumerGroupDescribeResponseData failure(
            short version, ConsumerGroupDescribeRequestData request, Errors error) {
        List<DescribedGroup> rows = request.groupIds().stream()
                .map(groupId -> failed(groupId, error))
                .toList();
        return new ConsumerGroupDescribeResponseData().setGroups(rows);
    }

    /**
     * Returns the group, or only its id and an error if an assignment includes a topic that the caller may not
     * describe, as Kafka does.
     */
    private DescribedGroup visible(Caller caller, DescribedGroup group) {
        Predicate<String> topics = GroupAccess.topics(authorizer, caller, AclOperation.DESCRIBE);
        boolean all = group.members().stream()
                .flatMap(member -> Stream.of(member.assignment(), member.targetAssignment()))
                .flatMap(assignment -> assignment.topicPartitions().stream())
                .map(TopicPartitions::topicName)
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
