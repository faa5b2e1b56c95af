package io.braid.broker.group.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.group.service.GroupCoordinator;
import io.braid.broker.handler.RespondingHandler;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Handles SyncGroup of the classic protocol. */
public record SyncGroupHandler(GroupCoordinator groups, Authorizer authorizer)
        implements RespondingHandler<SyncGroupRequestData, SyncGroupResponseData> {
    /** The first version in which a member must name the protocol type and protocol (KIP-559). */
    private static final short PROTOCOL_NAME_VERSION = 5;

    @Override
    public CompletableFuture<SyncGroupResponseData> respond(
            Caller caller, short version, SyncGroupRequestData request) {
        if (version >= PROTOCOL_NAME_VERSION && (request.protocolType() == null || request.protocolName() == null)) {
            return CompletableFuture.completedFuture(failure(version, request, Errors.INCONSISTENT_GROUP_PROTOCOL));
        }
        if (!GroupAccess.allows(authorizer, caller, AclOperation.READ, request.groupId())) {
            return CompletableFuture.completedFuture(failure(version, request, Errors.GROUP_AUTHORIZATION_FAILED));
        }
        return groups.sync(request, GroupAccess.info(caller, version));
    }

    /** Makes the member rejoin if the coordinator is loading, because clients treat that error as fatal. */
    @Override
    public SyncGroupResponseData failure(short version, SyncGroupRequestData request, Errors error) {
        boolean loading = error == Errors.COORDINATOR_LOAD_IN_PROGRESS;
        return new SyncGroupResponseData().setErrorCode((loading ? Errors.REBALANCE_IN_PROGRESS : error).code());
    }
}
