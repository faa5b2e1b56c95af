package io.braid.broker.topic;

import static io.braid.broker.topic.Rejections.error;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.handler.CommandItems;
import io.braid.broker.handler.Deadline;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.RespondingHandler;
import io.braid.controller.Command;
import io.braid.controller.Command.TopicRef;
import io.braid.controller.CommandResult;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.protocol.DeletionCondition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * Handles DeleteTopics by name or, from version 6, by id. Responds once the topics have left this broker's metadata
 * image; their data is deleted later.
 *
 * @param enabled {@code delete.topic.enable}
 * @param background builds the responses
 */
public record DeleteTopicsHandler(
        MetadataSource metadata, Conditional conditional, Authorizer authorizer, boolean enabled, Executor background)
        implements RespondingHandler<DeleteTopicsRequestData, DeleteTopicsResponseData> {
    private static final short FIRST_VERSION_WITH_DISABLED_ERROR = 3;
    private static final short FIRST_VERSION_WITH_IDS = 6;

    /** Deletes a topic under a {@link DeletionCondition}. */
    public interface Conditional {
        CompletableFuture<CommandResult> delete(Uuid topicId, long endOffset);
    }

    @Override
    public CompletableFuture<DeleteTopicsResponseData> respond(
            Caller caller, short version, DeleteTopicsRequestData request) {
        if (!enabled) {
            Errors disabled = version < FIRST_VERSION_WITH_DISABLED_ERROR
                    ? Errors.INVALID_REQUEST
                    : Errors.TOPIC_DELETION_DISABLED;
            return CompletableFuture.completedFuture(failure(version, request, disabled));
        }
        DeleteTopicsResponseData response = new DeleteTopicsResponseData();
        List<TopicRef> wanted = new ArrayList<>();
        Map<TopicRef, Integer> times = new LinkedHashMap<>();
        for (DeleteTopicState topic : topicsOf(version, request)) {
            boolean named = topic.name() != null;
            boolean identified = !topic.topicId().equals(Uuid.ZERO_UUID);
            if (named == identified) {
                String message = named
                        ? "You may not specify both topic name and topic id."
                        : "Neither topic name nor id were specified.";
                add(response, topic.name(), topic.topicId(), new ApiError(Errors.INVALID_REQUEST, message));
            } else {
                times.merge(named ? TopicRef.named(topic.name()) : TopicRef.of(topic.topicId()), 1, Integer::sum);
            }
        }
        ClusterImage image = metadata.image();
        for (Map.Entry<TopicRef, Integer> entry : times.entrySet()) {
            TopicRef topic = entry.getKey();
            Optional<ApiError> rejection = validate(caller, image, topic, entry.getValue() > 1, times);
            rejection.ifPresent(error -> add(response, nameToShow(topic, image, caller), topic.id(), error));
            if (rejection.isEmpty()) {
                wanted.add(topic);
            }
        }
        if (wanted.isEmpty()) {
            return CompletableFuture.completedFuture(response);
        }
        OptionalLong endOffset = DeletionCondition.of(request);
        if (endOffset.isPresent() && wanted.size() > 1) {
            return CompletableFuture.completedFuture(failure(version, request, Errors.INVALID_REQUEST));
        }
        CompletableFuture<CommandResult> deleted = endOffset.isPresent()
                ? conditional.delete(wanted.get(0).id(), endOffset.getAsLong())
                : metadata.submit(new Command.DeleteTopics(wanted));
        return Deadline.within(metadata.runtime(), request.timeoutMs(), deleted)
                .thenApplyAsync(result -> finished(response, image, wanted, result), background);
    }

    @Override
    public DeleteTopicsResponseData failure(short version, DeleteTopicsRequestData request, Errors error) {
        DeleteTopicsResponseData response = new DeleteTopicsResponseData();
        topicsOf(version, request)
                .forEach(topic -> add(response, topic.name(), topic.topicId(), new ApiError(error, null)));
        return response;
    }

    private static List<DeleteTopicState> topicsOf(short version, DeleteTopicsRequestData request) {
        return version >= FIRST_VERSION_WITH_IDS
                ? request.topics()
                : request.topicNames().stream()
                        .map(name -> new DeleteTopicState().setName(name))
                        .toList();
    }

    private Optional<ApiError> validate(
            Caller caller, ClusterImage image, TopicRef topic, boolean repeated, Map<TopicRef, Integer> all) {
        boolean byName = !topic.name().isEmpty() || topic.id().equals(Uuid.ZERO_UUID);
        if (repeated) {
            return error(Errors.INVALID_REQUEST, byName ? "Duplicate topic name." : "Duplicate topic id.");
        }
        if (byName && topic.name().isEmpty()) {
            return error(Errors.UNKNOWN_TOPIC_OR_PARTITION, null);
        }
        if (byName) {
            return mayDelete(caller, topic.name())
                    ? sameAsAnId(image, topic, all)
                    : error(Errors.TOPIC_AUTHORIZATION_FAILED, null);
        }
        Optional<TopicImage> found = image.topic(topic.id());
        if (found.isEmpty()) {
            return error(Errors.UNKNOWN_TOPIC_ID, null);
        }
        return mayDelete(caller, found.get().name())
                ? Optional.empty()
                : error(Errors.TOPIC_AUTHORIZATION_FAILED, null);
    }

    private static Optional<ApiError> sameAsAnId(ClusterImage image, TopicRef named, Map<TopicRef, Integer> all) {
        return image.topic(named.name())
                .filter(found -> all.containsKey(TopicRef.of(found.id())))
                .flatMap(found -> error(
                        Errors.INVALID_REQUEST, "The provided topic name maps to an ID that was already supplied."));
    }

    private boolean mayDelete(Caller caller, String name) {
        return authorizer.quietly().allowsOnCluster(caller, AclOperation.DELETE)
                || authorizer.allowsOnTopic(caller, AclOperation.DELETE, name);
    }

    /** Reveals the name of a topic requested by id only to callers that may describe it. */
    private String nameToShow(TopicRef topic, ClusterImage image, Caller caller) {
        if (topic.id().equals(Uuid.ZERO_UUID)) {
            return topic.name();
        }
        return image.topic(topic.id())
                .map(TopicImage::name)
                .filter(name -> authorizer.quietly().allowsOnTopic(caller, AclOperation.DESCRIBE, name))
                .orElse(null);
    }

    private static DeleteTopicsResponseData finished(
            DeleteTopicsResponseData response, ClusterImage before, List<TopicRef> wanted, CommandResult result) {
        List<CommandResult.Item> items = CommandItems.of(result, wanted.size());
        for (int i = 0; i < wanted.size(); i++) {
            TopicRef topic = wanted.get(i);
            CommandResult.Item item = items.get(i);
            String name = topic.name().isEmpty() && !topic.id().equals(Uuid.ZERO_UUID)
                    ? before.topic(topic.id()).map(TopicImage::name).orElse(null)
                    : topic.name();
            add(response, name, item.ok() ? item.id() : topic.id(), CommandItems.errorOf(item));
        }
        return response;
    }

    private static void add(DeleteTopicsResponseData response, String name, Uuid id, ApiError error) {
        response.responses()
                .add(new DeletableTopicResult()
                        .setName(name)
                        .setTopicId(id)
                        .setErrorCode(error.error().code())
                        .setErrorMessage(error.isFailure() ? error.messageWithFallback() : null));
    }
}
