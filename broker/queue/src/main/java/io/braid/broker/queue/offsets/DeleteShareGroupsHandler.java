package io.braid.broker.queue.offsets;

import io.braid.broker.access.Caller;
import io.braid.broker.group.share.ShareGroups;
import io.braid.broker.handler.RespondingHandler;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * Extends DeleteGroups to share groups, which the coordinator's handler authorizes and then reports as not empty. A group
 * is removed only after all shards have deleted its queues, so a failed deletion can be repeated.
 */
record DeleteShareGroupsHandler(
        ShareOffsetHandlers broker, RespondingHandler<DeleteGroupsRequestData, DeleteGroupsResponseData> otherGroups)
        implements RespondingHandler<DeleteGroupsRequestData, DeleteGroupsResponseData> {

    @Override
    public CompletableFuture<DeleteGroupsResponseData> respond(
            Caller caller, short version, DeleteGroupsRequestData request) {
        return otherGroups
                .respond(caller, version, request)
                .thenComposeAsync(this::deleteRemaining, broker.background());
    }

    /** Deletes one group at a time, because each sends a message to every shard. */
    private CompletableFuture<DeleteGroupsResponseData> deleteRemaining(DeleteGroupsResponseData response) {
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (var row : response.results()) {
            done = done.thenCompose(previous -> delete(row.groupId(), Errors.forCode(row.errorCode()))
                    .exceptionally(Errors::forException)
                    .thenAccept(error -> row.setErrorCode(error.code())));
        }
        return done.thenApply(last -> response);
    }

    private CompletableFuture<Errors> delete(String groupId, Errors reported) {
        if (reported == Errors.NON_EMPTY_GROUP) {
            return broker.whileEmpty(groupId, () -> deleteEmpty(groupId), otherwise -> reported);
        }
        if (reported != Errors.GROUP_ID_NOT_FOUND) {
            return CompletableFuture.completedFuture(reported);
        }
        // Leaders do not check membership, so queues can exist without their group.
        return broker.queues()
                .delete(groupId, Set.of())
                .thenApply(deleted -> deleted.value().isEmpty()
                        ? reported
                        : ShareOffsetHandlers.toGroupError(deleted.error()).error());
    }

    private CompletableFuture<Errors> deleteEmpty(String groupId) {
        return broker.queues()
                .delete(groupId, Set.of())
                .thenCompose(deleted -> deleted.error().isFailure()
                        ? CompletableFuture.completedFuture(ShareOffsetHandlers.toGroupError(deleted.error()))
                        : broker.groups().decide(groupId, context -> ShareGroups.remove(context, groupId)))
                .thenApply(ApiError::error);
    }

    @Override
    public DeleteGroupsResponseData failure(short version, DeleteGroupsRequestData request, Errors error) {
        return otherGroups.failure(version, request, error);
    }
}
