package io.braid.broker.group.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.group.service.GroupCoordinator;
import io.braid.broker.handler.RespondingHandler;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Handles ListGroups for the groups that this broker coordinates. Clients query every broker. */
public record ListGroupsHandler(GroupCoordinator groups, Authorizer authorizer)
        implements RespondingHandler<ListGroupsRequestData, ListGroupsResponseData> {

    @Override
    public CompletableFuture<ListGroupsResponseData> respond(
            Caller caller, short version, ListGroupsRequestData request) {
        boolean all = authorizer.quietly().allowsOnCluster(caller, AclOperation.DESCRIBE);
        return groups.list(request.statesFilter(), request.typesFilter())
                .thenApply(found -> new ListGroupsResponseData()
                        .setGroups(found.stream()
                                .filter(group -> all
                                        || GroupAccess.allows(
                                                authorizer.quietly(), caller, AclOperation.DESCRIBE, group.groupId()))
                                .toList()));
    }

    @Override
    public ListGroupsResponseData failure(short version, ListGroupsRequestData request, Errors error) {
        return new ListGroupsResponseData().setErrorCode(error.code());
    }
}
