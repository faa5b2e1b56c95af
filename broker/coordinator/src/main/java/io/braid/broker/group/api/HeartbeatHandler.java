package io.braid.broker.group.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.group.GroupCoordinator;
import io.braid.broker.handler.RespondingHandler;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Handles Heartbeat of the classic protocol. */
public final class HeartbeatHandler implements RespondingHandler<HeartbeatRequestData, HeartbeatResponseData> {
    private final GroupCoordinator groups;
    private final Authorizer authorizer;

    public HeartbeatHandler(GroupCoordinator groups, Authorizer authorizer) {
        this.groups = groups;
        this.authorizer = authorizer;
    }

    @Override
    public CompletableFuture<HeartbeatResponseData> respond(
            Caller caller, short version, HeartbeatRequestData request) {
        if (!GroupAccess.allows(authorizer, caller, AclOperation.READ, request.groupId())) {
            return CompletableFuture.completedFuture(failure(version, request, Errors.GROUP_AUTHORIZATION_FAILED));
        }
        return groups.heartbeat(request, GroupAccess.info(caller, version));
    }

    /**
     * Hides COORDINATOR_LOAD_IN_PROGRESS, because no session expires during a load and some clients treat the error as
     * fatal.
     */
    @Override
    public HeartbeatResponseData failure(short version, HeartbeatRequestData request, Errors error) {
        Errors reported = error == Errors.COORDINATOR_LOAD_IN_PROGRESS ? Errors.NONE : error;
        return new HeartbeatResponseData().setErrorCode(reported.code());
    }
}
