package io.braid.broker.group.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.group.service.GroupCoordinator;
import io.braid.broker.handler.RespondingHandler;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.apache.kafka.common.resource.ResourceType;

/** Handles TxnOffsetCommit, whose offsets take effect when the producer's transaction commits. */
public record TxnOffsetCommitHandler(GroupCoordinator groups, Authorizer authorizer)
        implements RespondingHandler<TxnOffsetCommitRequestData, TxnOffsetCommitResponseData> {
    /** Clients with older versions may crash on COORDINATOR_LOAD_IN_PROGRESS (KAFKA-7296). */
    private static final int LOAD_IN_PROGRESS_VERSION = 2;

    @Override
    public CompletableFuture<TxnOffsetCommitResponseData> respond(
            Caller caller, short version, TxnOffsetCommitRequestData request) {
        if (!authorizer.allows(caller, AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, request.transactionalId())) {
            return CompletableFuture.completedFuture(
                    failure(version, request, Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED));
        }
        if (!GroupAccess.allows(authorizer, caller, AclOperation.READ, request.groupId())) {
            return CompletableFuture.completedFuture(failure(version, request, Errors.GROUP_AUTHORIZATION_FAILED));
        }
        Predicate<String> mayRead = GroupAccess.topics(authorizer, caller, AclOperation.READ);
        boolean named =
                request.topics().stream().noneMatch(topic -> topic.name().isEmpty());
        if (named && request.topics().stream().noneMatch(topic -> mayRead.test(topic.name()))) {
            return CompletableFuture.completedFuture(failure(version, request, Errors.TOPIC_AUTHORIZATION_FAILED));
        }
        return groups.commitInTransaction(request, GroupAccess.info(caller, version), mayRead);
    }

    @Override
    public TxnOffsetCommitResponseData failure(short version, TxnOffsetCommitRequestData request, Errors error) {
        boolean crashes = error == Errors.COORDINATOR_LOAD_IN_PROGRESS && version < LOAD_IN_PROGRESS_VERSION;
        return TxnOffsetCommitRequest.getErrorResponse(request, crashes ? Errors.COORDINATOR_NOT_AVAILABLE : error);
    }
}
