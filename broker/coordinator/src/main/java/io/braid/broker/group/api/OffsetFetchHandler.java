package io.braid.broker.group.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.group.GroupCoordinator;
import io.braid.broker.group.RequestInfo;
import io.braid.broker.handler.ChargedRows;
import io.braid.broker.handler.ChargingHandler;
import io.braid.broker.handler.ResponseMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles OffsetFetch for one or several groups (KIP-709). Version 1 has no group-level error code, so it repeats the
 * error for each partition.
 */
public record OffsetFetchHandler(GroupCoordinator groups, Authorizer authorizer)
        implements ChargingHandler<OffsetFetchRequestData, OffsetFetchResponseData> {
    private static final int BATCHED_VERSION = 8;
    private static final int GROUP_ERROR_VERSION = 2;

    @Override
    public CompletableFuture<OffsetFetchResponseData> respond(
            Caller caller, short version, OffsetFetchRequestData request, ResponseMemory memory) {
        RequestInfo from = GroupAccess.info(caller, version);
        Predicate<String> topics = GroupAccess.topics(authorizer.quietly(), caller, AclOperation.DESCRIBE);
        return ChargedRows.collect(
                        requestedGroups(version, request),
                        OffsetFetchRequestGroup::groupId,
                        group -> GroupAccess.allows(authorizer, caller, AclOperation.DESCRIBE, group.groupId())
                                ? groups.fetch(group, from, topics, request.requireStable())
                                        .exceptionally(thrown -> failed(group, Errors.forException(thrown)))
                                : CompletableFuture.completedFuture(failed(group, Errors.GROUP_AUTHORIZATION_FAILED)),
                        memory,
                        (short) Math.max(version, BATCHED_VERSION))
                .thenApply(responses -> response(version, request, responses));
    }

    @Override
    public OffsetFetchResponseData failure(short version, OffsetFetchRequestData request, Errors error) {
        return response(
                version,
                request,
                requestedGroups(version, request).stream()
                        .map(group -> failed(group, error))
                        .toList());
    }

    private static List<OffsetFetchRequestGroup> requestedGroups(short version, OffsetFetchRequestData request) {
        if (version >= BATCHED_VERSION) {
            return request.groups();
        }
        OffsetFetchRequestGroup only =
                new OffsetFetchRequestGroup().setGroupId(request.groupId()).setTopics(null);
        if (request.topics() != null) {
            List<OffsetFetchRequestTopics> topics = new ArrayList<>();
            for (OffsetFetchRequestTopic topic : request.topics()) {
                topics.add(new OffsetFetchRequestTopics()
                        .setName(topic.name())
                        .setPartitionIndexes(topic.partitionIndexes()));
            }
            only.setTopics(topics);
        }
        return List.of(only);
    }

    private static OffsetFetchResponseGroup failed(OffsetFetchRequestGroup group, Errors error) {
        return new OffsetFetchResponseGroup().setGroupId(group.groupId()).setErrorCode(error.code());
    }

    private static OffsetFetchResponseData response(
            short version, OffsetFetchRequestData request, List<OffsetFetchResponseGroup> responses) {
        if (version >= BATCHED_VERSION) {
            return new OffsetFetchResponseData().setGroups(responses);
        }
        OffsetFetchResponseGroup only = responses.get(0);
        OffsetFetchResponseData response = new OffsetFetchResponseData();
        if (version >= GROUP_ERROR_VERSION) {
            response.setErrorCode(only.errorCode());
        } else if (only.errorCode() != Errors.NONE.code()) {
            return response.setTopics(allFailed(request, only.errorCode()));
        }
        only.topics().forEach(topic -> {
            OffsetFetchResponseTopic row = new OffsetFetchResponseTopic().setName(topic.name());
            topic.partitions().forEach(p -> row.partitions()
                    .add(new OffsetFetchResponsePartition()
                            .setPartitionIndex(p.partitionIndex())
                            .setCommittedOffset(p.committedOffset())
                            .setCommittedLeaderEpoch(p.committedLeaderEpoch())
                            .setMetadata(p.metadata())
                            .setErrorCode(p.errorCode())));
            response.topics().add(row);
        });
        return response;
    }

    private static List<OffsetFetchResponseTopic> allFailed(OffsetFetchRequestData request, short error) {
        List<OffsetFetchResponseTopic> topics = new ArrayList<>();
        for (OffsetFetchRequestTopic requested : request.topics()) {
            OffsetFetchResponseTopic row = new OffsetFetchResponseTopic().setName(requested.name());
            for (int partition : requested.partitionIndexes()) {
                row.partitions()
                        .add(new OffsetFetchResponsePartition()
                                .setPartitionIndex(partition)
                                .setCommittedOffset(-1)
                                .setMetadata("")
                                .setErrorCode(error));
            }
            topics.add(row);
        }
        return topics;
    }
}
