package io.braid.broker.group.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.group.ClassicResponses;
import io.braid.broker.group.GroupCoordinator;
import io.braid.broker.handler.RespondingHandler;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Handles JoinGroup of the classic protocol. */
public final class JoinGroupHandler implements RespondingHandler<JoinGroupRequestData, JoinGroupResponseData> {
    private static final int NULLABLE_PROTOCOL_VERSION = 7;

    private final GroupCoordinator groups;
    private final Authorizer authorizer;

    public JoinGroupHandler(GroupCoordinator groups, Authorizer authorizer) {
        this.groups = groups;
        this.authorizer = authorizer;
    }

    @Override
    public CompletableFuture<JoinGroupResponseData> respond(
            Caller caller, short version, JoinGroupRequestData request) {
        if (!GroupAccess.allows(authorizer, caller, AclOperation.READ, request.groupId())) {
            return CompletableFuture.completedFuture(failure(version, request, Errors.GROUP_AUTHORIZATION_FAILED));
        }
        return groups.join(request, GroupAccess.member(authorizer, caller, version))
                .thenApply(response -> inVersion(version, response));
    }

    @Override
    public JoinGroupResponseData failure(short version, JoinGroupRequestData request, Errors error) {
        return inVersion(version, ClassicResponses.joinFailed(request.memberId(), error));
    }

    /** Replaces a null protocol name with "" before version 7, where the field is not nullable. */
    private static JoinGroupResponseData inVersion(short version, JoinGroupResponseData response) {
        return version < NULLABLE_PROTOCOL_VERSION && response.protocolName() == null
                ? response.setProtocolName("")
                : response;
    }
}
