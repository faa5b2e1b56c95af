package io.braid.broker.group.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.group.service.GroupCoordinator;
import io.braid.broker.handler.ChargedRows;
import io.braid.broker.handler.ChargingHandler;
import io.braid.broker.handler.ResponseMemory;
import io.braid.protocol.group.CommitWait;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetFetchResponse;

/**
 * Handles OffsetFetch for one or several groups (KIP-709). Version 1 has no group-level error code, so it repeats the
 * error for each partition.
 */
public record OffsetFetchHandler(GroupCoordinator groups, Authorizer authorizer)
        implements ChargingHandler<OffsetFetchRequestData, OffsetFetchResponseData> {
    private static final int BATCHED_VERSION = 8;

    /** Java consumers before 3.9, which use older versions, treat COORDINATOR_NOT_AVAILABLE as fatal. */
    private static final int NOT_AVAILABLE_VERSION = 10;

    @Override
    public CompletableFuture<OffsetFetchResponseData> respond(
            Caller caller, short version, OffsetFetchRequestData request, ResponseMemory memory) {
        return ChargedRows.collect(
                        requestedGroups(version, request),
                        OffsetFetchRequestGroup::groupId,
                        group -> {
                            Supplier<CompletableFuture<OffsetFetchResponseGroup>> once =
                                    () -> fetch(caller, version, group, request.requireStable());
                            return CommitWait.in(group)
                                    .filter(wait -> request.groups().size() == 1 && group.topics() != null)
                                    .map(wait -> groups.fetchAfter(wait, group.groupId(), once))
                                    .orElseGet(once);
                        },
                        memory,
                        (short) Math.max(version, BATCHED_VERSION))
                .thenApply(responses -> response(version, responses));
    }

    private CompletableFuture<OffsetFetchResponseGroup> fetch(
            Caller caller, short version, OffsetFetchRequestGroup group, boolean stable) {
        if (!GroupAccess.allows(authorizer, caller, AclOperation.DESCRIBE, group.groupId())) {
            return CompletableFuture.completedFuture(groupError(group, Errors.GROUP_AUTHORIZATION_FAILED, version));
        }
        Predicate<String> topics = GroupAccess.topics(authorizer.quietly(), caller, AclOperation.DESCRIBE);
        return groups.fetch(group, GroupAccess.info(caller, version), topics, stable)
                .exceptionally(thrown -> groupError(group, Errors.forException(thrown), version));
    }

    @Override
    public OffsetFetchResponseData failure(short version, OffsetFetchRequestData request, Errors error) {
        return response(
                version,
                requestedGroups(version, request).stream()
                        .map(group -> groupError(group, error, version))
                        .toList());
    }

    private static OffsetFetchResponseGroup groupError(OffsetFetchRequestGroup group, Errors error, short version) {
        boolean fatal = error == Errors.COORDINATOR_NOT_AVAILABLE && version < NOT_AVAILABLE_VERSION;
        return OffsetFetchResponse.groupError(group, fatal ? Errors.NOT_COORDINATOR : error, version);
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

    private static OffsetFetchResponseData response(short version, List<OffsetFetchResponseGroup> groups) {
        return new OffsetFetchResponse.Builder(groups).build(version).data();
    }
}
