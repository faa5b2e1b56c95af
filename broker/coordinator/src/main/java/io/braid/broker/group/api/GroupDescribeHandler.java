package io.braid.broker.group.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.group.consumer.ServerAssignedProtocol;
import io.braid.broker.group.service.GroupCoordinator;
import io.braid.broker.group.share.ShareGroups;
import io.braid.broker.group.streams.StreamsProtocol;
import io.braid.broker.handler.ChargedRows;
import io.braid.broker.handler.ChargingHandler;
import io.braid.broker.handler.ResponseMemory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TopicInfo;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles the request that describes the groups of one protocol.
 *
 * @param <G> the description of one group
 */
record GroupDescribeHandler<Q extends ApiMessage, R extends ApiMessage, G extends Message>(
        Authorizer authorizer,
        Function<Q, List<String>> groupIds,
        Predicate<Q> includesOperations,
        GroupType<G> type,
        BiFunction<Q, List<G>, R> response)
        implements ChargingHandler<Q, R> {
    /** The first version of DescribeGroups that has error messages. */
    private static final int ERROR_MESSAGE_VERSION = 6;

    private static final byte TOPOLOGY_NOT_STORED = 1;

    interface FailedGroup<G> {
        G create(short version, String groupId, Errors error);
    }

    /**
     * The source and the accessors of a description.
     *
     * @param describe receives the group id and the request version
     * @param topics the topics that a description reveals
     */
    record GroupType<G>(
            BiFunction<String, Short, CompletableFuture<G>> describe,
            Function<G, Stream<String>> topics,
            FailedGroup<G> failed,
            ToIntFunction<G> errorCode,
            ObjIntConsumer<G> setOperations) {}

    /** Handles DescribeGroups for classic groups and for groups that have only offsets. */
    static ChargingHandler<DescribeGroupsRequestData, DescribeGroupsResponseData> classic(
            GroupCoordinator groups, Authorizer authorizer) {
        return new GroupDescribeHandler<>(
                authorizer,
                DescribeGroupsRequestData::groups,
                DescribeGroupsRequestData::includeAuthorizedOperations,
                new GroupType<DescribeGroupsResponseData.DescribedGroup>(
                        (id, version) -> groups.describe(id, version),
                        group -> Stream.empty(),
                        (version, id, error) -> new DescribeGroupsResponseData.DescribedGroup()
                                .setGroupId(id)
                                .setErrorCode(error.code())
                                .setErrorMessage(version >= ERROR_MESSAGE_VERSION ? error.message() : null),
                        group -> group.errorCode(),
                        (group, operations) -> group.setAuthorizedOperations(operations)),
                (request, rows) -> new DescribeGroupsResponseData().setGroups(rows));
    }

    /** Handles ConsumerGroupDescribe (KIP-848). */
    static ChargingHandler<ConsumerGroupDescribeRequestData, ConsumerGroupDescribeResponseData> consumer(
            GroupCoordinator groups, Authorizer authorizer) {
        return new GroupDescribeHandler<>(
                authorizer,
                ConsumerGroupDescribeRequestData::groupIds,
                ConsumerGroupDescribeRequestData::includeAuthorizedOperations,
                new GroupType<ConsumerGroupDescribeResponseData.DescribedGroup>(
                        (id, version) -> groups.decide(id, context -> ServerAssignedProtocol.describe(context, id)),
                        group -> group.members().stream()
                                .flatMap(member -> Stream.of(member.assignment(), member.targetAssignment()))
                                .flatMap(assignment -> assignment.topicPartitions().stream())
                                .map(topic -> topic.topicName()),
                        (version, id, error) -> new ConsumerGroupDescribeResponseData.DescribedGroup()
                                .setGroupId(id)
                                .setErrorCode(error.code())
                                .setErrorMessage(error.message()),
                        group -> group.errorCode(),
                        (group, operations) -> group.setAuthorizedOperations(operations)),
                (request, rows) -> new ConsumerGroupDescribeResponseData().setGroups(rows));
    }

    /** Handles ShareGroupDescribe (KIP-932). */
    static ChargingHandler<ShareGroupDescribeRequestData, ShareGroupDescribeResponseData> share(
            GroupCoordinator groups, Authorizer authorizer) {
        return new GroupDescribeHandler<>(
                authorizer,
                ShareGroupDescribeRequestData::groupIds,
                ShareGroupDescribeRequestData::includeAuthorizedOperations,
                new GroupType<ShareGroupDescribeResponseData.DescribedGroup>(
                        (id, version) -> groups.decide(id, context -> ShareGroups.describe(context, id)),
                        group -> group.members().stream()
                                .flatMap(member -> member.assignment().topicPartitions().stream())
                                .map(topic -> topic.topicName()),
                        (version, id, error) -> new ShareGroupDescribeResponseData.DescribedGroup()
                                .setGroupId(id)
                                .setErrorCode(error.code())
                                .setErrorMessage(error.message()),
                        group -> group.errorCode(),
                        (group, operations) -> group.setAuthorizedOperations(operations)),
                (request, rows) -> new ShareGroupDescribeResponseData().setGroups(rows));
    }

    /** Handles StreamsGroupDescribe (KIP-1071). */
    static ChargingHandler<StreamsGroupDescribeRequestData, StreamsGroupDescribeResponseData> streams(
            GroupCoordinator groups, Authorizer authorizer) {
        return new GroupDescribeHandler<>(
                authorizer,
                StreamsGroupDescribeRequestData::groupIds,
                StreamsGroupDescribeRequestData::includeAuthorizedOperations,
                new GroupType<StreamsGroupDescribeResponseData.DescribedGroup>(
                        (id, version) -> groups.decide(id, context -> StreamsProtocol.describe(context, id)),
                        GroupDescribeHandler::topologyTopics,
                        (version, id, error) -> new StreamsGroupDescribeResponseData.DescribedGroup()
                                .setGroupId(id)
                                .setErrorCode(error.code())
                                .setErrorMessage(error.message()),
                        group -> group.errorCode(),
                        (group, operations) -> group.setAuthorizedOperations(operations)),
                GroupDescribeHandler::streamsResponse);
    }

    private static StreamsGroupDescribeResponseData streamsResponse(
            StreamsGroupDescribeRequestData request, List<StreamsGroupDescribeResponseData.DescribedGroup> groups) {
        if (request.includeTopologyDescription()) {
            groups.forEach(group -> group.setTopologyDescriptionStatus(TOPOLOGY_NOT_STORED));
        }
        return new StreamsGroupDescribeResponseData().setGroups(groups);
    }

    private static Stream<String> topologyTopics(StreamsGroupDescribeResponseData.DescribedGroup group) {
        return Stream.ofNullable(group.topology())
                .flatMap(topology -> topology.subtopologies().stream())
                .flatMap(subtopology -> Stream.of(
                        subtopology.sourceTopics().stream(),
                        subtopology.repartitionSinkTopics().stream(),
                        subtopology.repartitionSourceTopics().stream().map(TopicInfo::name),
                        subtopology.stateChangelogTopics().stream().map(TopicInfo::name)))
                .flatMap(names -> names);
    }

    @Override
    public CompletableFuture<R> respond(Caller caller, short version, Q request, ResponseMemory memory) {
        List<String> ids = groupIds.apply(request);
        return ChargedRows.collect(ids, id -> id, id -> describe(caller, version, id), memory, version)
                .thenApply(groups -> {
                    for (int i = 0; includesOperations.test(request) && i < ids.size(); i++) {
                        addOperations(caller, ids.get(i), groups.get(i));
                    }
                    return response.apply(request, groups);
                });
    }

    @Override
    public R failure(short version, Q request, Errors error) {
        return response.apply(
                request,
                groupIds.apply(request).stream()
                        .map(id -> type.failed().create(version, id, error))
                        .toList());
    }

    /** Returns only the id and an error if the group reveals a topic that the caller may not describe, as Kafka does. */
    private CompletableFuture<G> describe(Caller caller, short version, String id) {
        if (!GroupAccess.allows(authorizer, caller, AclOperation.DESCRIBE, id)) {
            return CompletableFuture.completedFuture(
                    type.failed().create(version, id, Errors.GROUP_AUTHORIZATION_FAILED));
        }
        Predicate<String> visible = GroupAccess.topics(authorizer, caller, AclOperation.DESCRIBE);
        return type.describe()
                .apply(id, version)
                .thenApply(group -> type.topics().apply(group).distinct().allMatch(visible)
                        ? group
                        : type.failed().create(version, id, Errors.TOPIC_AUTHORIZATION_FAILED))
                .exceptionally(thrown -> type.failed().create(version, id, Errors.forException(thrown)));
    }

    private void addOperations(Caller caller, String id, G group) {
        if (type.errorCode().applyAsInt(group) == Errors.NONE.code()) {
            type.setOperations().accept(group, authorizer.allowedOperations(caller, ResourceType.GROUP, id));
        }
    }
}
