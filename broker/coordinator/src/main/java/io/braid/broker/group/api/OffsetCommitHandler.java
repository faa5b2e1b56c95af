package io.braid.broker.group.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.group.GroupCoordinator;
import io.braid.broker.handler.RespondingHandler;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/** Handles OffsetCommit from group members and from consumers with manual assignment. */
public final class OffsetCommitHandler implements RespondingHandler<OffsetCommitRequestData, OffsetCommitResponseData> {
    private final GroupCoordinator groups;
    private final Authorizer authorizer;

    public OffsetCommitHandler(GroupCoordinator groups, Authorizer authorizer) {
        this.groups = groups;
        this.authorizer = authorizer;
    }

    @Override
    public CompletableFuture<OffsetCommitResponseData> respond(
            Caller caller, short version, OffsetCommitRequestData request) {
        if (!GroupAccess.allows(authorizer, caller, AclOperation.READ, request.groupId())) {
            return CompletableFuture.completedFuture(failure(version, request, Errors.GROUP_AUTHORIZATION_FAILED));
        }
        return groups.commit(
                request, GroupAccess.info(caller, version), GroupAccess.topics(authorizer, caller, AclOperation.READ));
    }

    @Override
    public OffsetCommitResponseData failure(short version, OffsetCommitRequestData request, Errors error) {
        OffsetCommitResponseData response = new OffsetCommitResponseData();
        for (OffsetCommitRequestTopic requested : request.topics()) {
            OffsetCommitResponseTopic topic =
                    new OffsetCommitResponseTopic().setName(requested.name()).setTopicId(requested.topicId());
            requested.partitions().forEach(partition -> topic.partitions()
                    .add(new OffsetCommitResponsePartition()
                            .setPartitionIndex(partition.partitionIndex())
                            .setErrorCode(error.code())));
            response.topics().add(topic);
        }
        return response;
    }
}
