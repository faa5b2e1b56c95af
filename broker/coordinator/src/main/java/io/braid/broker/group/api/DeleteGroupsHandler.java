package io.braid.broker.group.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.group.service.GroupCoordinator;
import io.braid.broker.handler.Futures;
import io.braid.broker.handler.RespondingHandler;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResultCollection;
import org.apache.kafka.common.protocol.Errors;

/** Handles DeleteGroups, which deletes empty groups and their offsets. */
public record DeleteGroupsHandler(GroupCoordinator groups, Authorizer authorizer)
        implements RespondingHandler<DeleteGroupsRequestData, DeleteGroupsResponseData> {

    @Override
    public CompletableFuture<DeleteGroupsResponseData> respond(
            Caller caller, short version, DeleteGroupsRequestData request) {
        return Futures.all(request.groupsNames().stream()
                        .distinct()
                        .map(groupId -> delete(caller, groupId))
                        .toList())
                .thenApply(DeleteGroupsHandler::response);
    }

    private CompletableFuture<DeletableGroupResult> delete(Caller caller, String groupId) {
        return GroupAccess.allows(authorizer, caller, AclOperation.DELETE, groupId)
                ? groups.delete(groupId).exceptionally(thrown -> failed(groupId, Errors.forException(thrown)))
                : CompletableFuture.completedFuture(failed(groupId, Errors.GROUP_AUTHORIZATION_FAILED));
    }

    @Override
    public DeleteGroupsResponseData failure(short version, DeleteGroupsRequestData request, Errors error) {
        return response(request.groupsNames().stream()
                .distinct()
                .map(groupId -> failed(groupId, error))
                .toList());
    }

    private static DeleteGroupsResponseData response(List<DeletableGroupResult> results) {
        return new DeleteGroupsResponseData().setResults(new DeletableGroupResultCollection(results.iterator()));
    }

    private static DeletableGroupResult failed(String groupId, Errors error) {
        return new DeletableGroupResult().setGroupId(groupId).setErrorCode(error.code());
    }
}
