package io.braid.broker.queue.offsets;

import io.braid.broker.access.Caller;
import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.share.ShareGroups;
import io.braid.broker.handler.RespondingHandler;
import io.braid.broker.share.QueueId;
import io.braid.image.TopicImage;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** Handles AlterShareGroupOffsets, which sets the start offsets of an empty group. Creates a missing group, even without topics. */
record AlterShareGroupOffsetsHandler(ShareOffsetHandlers broker)
        implements RespondingHandler<AlterShareGroupOffsetsRequestData, AlterShareGroupOffsetsResponseData> {

    @Override
    public CompletableFuture<AlterShareGroupOffsetsResponseData> respond(
            Caller caller, short version, AlterShareGroupOffsetsRequestData request) {
        ApiError denied = broker.checkGroup(caller, AclOperation.READ, request.groupId());
        if (denied.isFailure()) {
            return CompletableFuture.completedFuture(response(denied));
        }
        return create(caller, request.groupId())
                .thenCompose(error -> error.isFailure() || request.topics().isEmpty()
                        ? CompletableFuture.completedFuture(response(error))
                        : broker.whileEmpty(
                                request.groupId(),
                                () -> reset(caller, request),
                                AlterShareGroupOffsetsHandler::response));
    }

    private CompletableFuture<ApiError> create(Caller caller, String groupId) {
        Function<DecisionContext, ApiError> create = context -> {
            ApiError error =
                    ShareGroups.create(context, groupId, caller.principal().toString());
            return error.isFailure() ? error : ShareGroups.checkEmpty(context, groupId);
        };
        return broker.stateTopic()
                .ensureForGroup()
                .thenCompose(error -> error.isFailure()
                        ? CompletableFuture.completedFuture(error)
                        : broker.groups().decide(groupId, create));
    }

    private CompletableFuture<AlterShareGroupOffsetsResponseData> reset(
            Caller caller, AlterShareGroupOffsetsRequestData request) {
        AlterShareGroupOffsetsResponseData response = response(ApiError.NONE);
        Map<QueueId, Long> offsets = new LinkedHashMap<>();
        for (var requested : request.topics()) {
            boolean allowed = broker.authorizer().allowsOnTopic(caller, AclOperation.READ, requested.topicName());
            Optional<TopicImage> topic =
                    broker.metadata().image().topic(requested.topicName()).filter(found -> allowed);
            var result = new AlterShareGroupOffsetsResponseTopic()
                    .setTopicName(requested.topicName())
                    .setTopicId(topic.map(TopicImage::id).orElse(Uuid.ZERO_UUID));
            for (var partition : requested.partitions()) {
                Errors error = allowed ? check(topic, partition) : Errors.TOPIC_AUTHORIZATION_FAILED;
                if (error == Errors.NONE) {
                    offsets.put(
                            new QueueId(request.groupId(), result.topicId(), partition.partitionIndex()),
                            partition.startOffset());
                }
                result.partitions()
                        .add(new AlterShareGroupOffsetsResponsePartition()
                                .setPartitionIndex(partition.partitionIndex())
                                .setErrorCode(error.code()));
            }
            response.responses().add(result);
        }
        return broker.queues()
                .reset(request.groupId(), offsets)
                .thenApplyAsync(errors -> withErrors(response, request.groupId(), errors), broker.background());
    }

    private static Errors check(Optional<TopicImage> topic, AlterShareGroupOffsetsRequestPartition partition) {
        if (topic.isEmpty()
                || partition.partitionIndex() < 0
                || partition.partitionIndex() >= topic.get().partitionCount()) {
            return Errors.UNKNOWN_TOPIC_OR_PARTITION;
        }
        return partition.startOffset() < 0 ? Errors.OFFSET_OUT_OF_RANGE : Errors.NONE;
    }

    /** Adds the errors of the shards. A transient one fails the request, which the client can safely repeat. */
    private static AlterShareGroupOffsetsResponseData withErrors(
            AlterShareGroupOffsetsResponseData response, String groupId, Map<QueueId, ApiError> errors) {
        for (var topic : response.responses()) {
            for (var partition : topic.partitions()) {
                QueueId id = new QueueId(groupId, topic.topicId(), partition.partitionIndex());
                ApiError error = ShareOffsetHandlers.toGroupError(errors.getOrDefault(id, ApiError.NONE));
                if (error.is(Errors.COORDINATOR_LOAD_IN_PROGRESS)) {
                    return response(error);
                }
                if (error.isFailure()) {
                    partition.setErrorCode(error.error().code()).setErrorMessage(error.message());
                }
            }
        }
        return response;
    }

    @Override
    public AlterShareGroupOffsetsResponseData failure(
            short version, AlterShareGroupOffsetsRequestData request, Errors error) {
        return response(new ApiError(error));
    }

    private static AlterShareGroupOffsetsResponseData response(ApiError error) {
        return new AlterShareGroupOffsetsResponseData()
                .setErrorCode(error.error().code())
                .setErrorMessage(error.message());
    }
}
