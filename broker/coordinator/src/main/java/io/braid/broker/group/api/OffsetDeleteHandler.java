package io.braid.broker.group.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.group.GroupCoordinator;
import io.braid.broker.handler.RespondingHandler;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Handles OffsetDelete (KIP-496). */
public final class OffsetDeleteHandler implements RespondingHandler<OffsetDeleteRequestData, OffsetDeleteResponseData> {
    private final GroupCoordinator groups;
    private final Authorizer authorizer;

    public OffsetDeleteHandler(GroupCoordinator groups, Authorizer authorizer) {
        this.groups = groups;
        this.authorizer = authorizer;
    }

    @Override
    public CompletableFuture<OffsetDeleteResponseData> respond(
            Caller caller, short version, OffsetDeleteRequestData request) {
        if (!GroupAccess.allows(authorizer, caller, AclOperation.DELETE, request.groupId())) {
            return CompletableFuture.completedFuture(failure(version, request, Errors.GROUP_AUTHORIZATION_FAILED));
        }
        return groups.deleteOffsets(request, GroupAccess.topics(authorizer, caller, AclOperation.READ));
    }

    @Override
    public OffsetDeleteResponseData failure(short version, OffsetDeleteRequestData request, Errors error) {
        return new OffsetDeleteResponseData().setErrorCode(error.code());
    }
}
