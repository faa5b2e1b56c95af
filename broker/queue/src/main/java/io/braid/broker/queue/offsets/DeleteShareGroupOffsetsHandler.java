package io.braid.broker.queue.offsets;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.RespondingHandler;
import io.braid.image.TopicImage;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData.DeleteShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** Handles DeleteShareGroupOffsets, which deletes the queues of an empty group in some topics. */
record DeleteShareGroupOffsetsHandler(ShareOffsetHandlers broker)
        implements RespondingHandler<DeleteShareGroupOffsetsRequestData, DeleteShareGroupOffsetsResponseData> {

    @Override
    public CompletableFuture<DeleteShareGroupOffsetsResponseData> respond(
            Caller caller, short version, DeleteShareGroupOffsetsRequestData request) {
        ApiError denied = broker.checkGroup(caller, AclOperation.DELETE, request.groupId());
        return denied.isFailure()
                ? CompletableFuture.completedFuture(response(denied))
                : broker.whileEmpty(
                        request.groupId(), () -> delete(caller, request), DeleteShareGroupOffsetsHandler::response);
    }

    private CompletableFuture<DeleteShareGroupOffsetsResponseData> delete(
            Caller caller, DeleteShareGroupOffsetsRequestData request) {
        DeleteShareGroupOffsetsResponseData response = response(ApiError.NONE);
        Map<Uuid, DeleteShareGroupOffsetsResponseTopic> accepted = new HashMap<>();
        for (String name : request.topics().stream()
                .map(topic -> topic.topicName())
                .distinct()
                .toList()) {
            var row = new DeleteShareGroupOffsetsResponseTopic().setTopicName(name);
            Optional<Uuid> id = broker.metadata().image().topic(name).map(TopicImage::id);
            if (!broker.authorizer().allowsOnTopic(caller, AclOperation.READ, name)) {
                row.setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
            } else if (id.isEmpty()) {
                row.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
            } else {
                accepted.put(id.get(), row.setTopicId(id.get()));
            }
            response.responses().add(row);
        }
        if (accepted.isEmpty()) {
            return CompletableFuture.completedFuture(response); // an empty set would select all topics
        }
        return broker.queues()
                .delete(request.groupId(), accepted.keySet())
                .thenApplyAsync(
                        deleted -> {
                            if (deleted.error().isFailure()) {
                                return response(ShareOffsetHandlers.toGroupError(deleted.error()));
                            }
                            accepted.forEach((id, row) -> {
                                if (!deleted.value().contains(id)) {
                                    row.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code())
                                            .setErrorMessage("The group has no offsets in this topic.");
                                }
                            });
                            return response;
                        },
                        broker.background());
    }

    @Override
    public DeleteShareGroupOffsetsResponseData failure(
            short version, DeleteShareGroupOffsetsRequestData request, Errors error) {
        return response(new ApiError(error));
    }

    private static DeleteShareGroupOffsetsResponseData response(ApiError error) {
        return new DeleteShareGroupOffsetsResponseData()
                .setErrorCode(error.error().code())
                .setErrorMessage(error.message());
    }
}
